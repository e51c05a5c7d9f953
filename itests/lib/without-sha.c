/*
 * A JVM agent for benchmarks: hides the processor's SHA instructions from HotSpot on x86-64, which then hashes with
 * AVX2, as on a processor without them. -XX:-UseSHA would switch that code off too.
 *
 * HotSpot has no flag for this, but describes its variables for debuggers. It generates code both before and after it
 * examines the processor, so the feature is cleared at each piece, the last time before the code for SHA-256.
 */
#include <jvmti.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

struct variable { const char *type, *name, *declared; int32_t is_static; uint64_t offset; void *address; };
struct constant { const char *name; uint64_t value; };
extern struct variable *gHotSpotVMStructs;
extern struct constant *gHotSpotVMLongConstants;

static uint64_t *features, sha;

static void JNICALL generated(jvmtiEnv *jvmti, const char *name, const void *code, jint length) {
  *features &= ~sha;
}

JNIEXPORT jint JNICALL Agent_OnLoad(JavaVM *vm, char *options, void *reserved) {
  jvmtiEnv *jvmti;
  jvmtiEventCallbacks callbacks = {.DynamicCodeGenerated = generated};
  for (struct variable *v = gHotSpotVMStructs; v->type; v++)
    if (!strcmp(v->type, "Abstract_VM_Version") && !strcmp(v->name, "_features")) features = v->address;
  for (struct constant *c = gHotSpotVMLongConstants; c->name; c++)
    if (!strcmp(c->name, "VM_Version::CPU_SHA")) sha = c->value;
  if (!features || !sha) {
    fputs("this JVM does not tell where it keeps the processor's features\n", stderr);
    return JNI_ERR;
  }
  return (*vm)->GetEnv(vm, (void **)&jvmti, JVMTI_VERSION_1_0) ||
         (*jvmti)->SetEventCallbacks(jvmti, &callbacks, sizeof callbacks) ||
         (*jvmti)->SetEventNotificationMode(jvmti, JVMTI_ENABLE, JVMTI_EVENT_DYNAMIC_CODE_GENERATED, NULL);
}
