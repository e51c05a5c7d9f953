package sh.crit.e2d.keyspace.internal.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;

/** How keys are printed, typed and selected. */
class KeySelectionTest {
  @Test
  void everyByteIsPrintedHarmlesslyAndCanBeTyped() {
    for (int b = 0; b < 256; b++) {
      Bytes key = Bytes.of(new byte[] {(byte) b, 'x', '4', '1'});
      assertTrue(KeyText.of(key).matches("[!-&(-~]+"));
      assertEquals(key, KeyText.parse(KeyText.of(key)));
    }
    assertEquals(Bytes.of("ä \\n"), KeyText.parse("ä \\n"));
    assertEquals("--prefix '\\x2da\\x27$b'", KeySelection.prefix(Bytes.of("-a'$b")).arguments());
  }

  @Test
  void everyCharacterCanBeTypedAsItIsPrinted() {
    for (int point = 0; point <= Character.MAX_CODE_POINT; point += point < 0x3400 ? 1 : 61) {
      Bytes key = Bytes.of("a" + Character.toString(point) + "x41");
      assertEquals(key, KeyText.parse(KeyText.of(key)));
    }
    assertEquals("--prefix '/größe/'", KeySelection.prefix(Bytes.of("/größe/")).arguments());
    assertTrue(
        KeySelection.prefix(Bytes.of("/gr\ufffde")).hintIfEmpty().orElseThrow().contains("LC_ALL"));
  }

  @ParameterizedTest
  @CsvSource({
    "pods/shop/a.b,pods,shop,a.b",
    "minions/n1,nodes,'',n1",
    "services/specs/shop/a,services,shop,a",
    "services/endpoints/shop/a,endpoints,shop,a",
    "x.io/widgets/shop/a,widgets.x.io,shop,a",
    "x.io/widgets/shop,widgets.x.io,'',shop",
    "apiextensions.k8s.io/customresourcedefinitions/w.x.io,customresourcedefinitions,'',w.x.io"
  })
  void keysOfKubernetesAreObjects(String path, String resource, String namespace, String name) {
    KubernetesKey object = KubernetesKey.of(resource, namespace, name);
    assertEquals(Optional.of(object), KubernetesKey.of(Bytes.of("/registry/" + path)));
    assertEquals(Bytes.of("/registry/" + path), object.key());
  }

  @ParameterizedTest
  @CsvSource({
    "shop,'',namespaces/shop,true",
    "shop,'',pods/shop2/a,false",
    "shop,'',x.io/widgets/shop,false",
    "shop,'',x.io,false",
    "shop,pods,namespaces/shop,false",
    "'',w.x.io,apiextensions.k8s.io/customresourcedefinitions/w.x.io,true",
    "'',deployments.apps,deployments/shop/a,true",
    "'',services,serving.knative.dev/services/shop/a,false"
  })
  void objectsAreSelected(String namespace, String resource, String path, boolean selected)
      throws E2dException {
    assertEquals(
        selected,
        KeySelection.parse("", "", namespace, resource, false, () -> KubernetesKey.ROOT)
            .matches(Bytes.of("/registry/" + path)));
  }

  @Test
  void ownKeysMustBeAskedFor() {
    Bytes own = Bytes.of("/_e2d/lock");
    assertFalse(KeySelection.all().matches(own));
    assertFalse(KeySelection.prefix(Bytes.of("/")).matches(own));
    assertTrue(KeySelection.prefix(Bytes.of("/_e2d")).matches(own));
  }

  @Test
  void keysAreSelectedInExactlyOneWay() {
    assertThrows(
        E2dException.class,
        () -> KeySelection.parse("", "", "", "", false, () -> KubernetesKey.ROOT));
    assertThrows(
        E2dException.class,
        () -> KeySelection.parse("", "/a", "", "", true, () -> KubernetesKey.ROOT));
    assertThrows(
        E2dException.class,
        () -> KeySelection.parse("", "/a", "shop", "", false, () -> KubernetesKey.ROOT));
  }
}
