package sh.crit.e2d.keyspace.internal.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.data.Bytes;

class RootFinderTest {
  private static final String ENCRYPTED = "k8s:enc:aesgcm:v1:key:abc";

  private final RootFinder finder = new RootFinder();

  private void take(String key, String value) throws E2dException {
    finder.take(Bytes.of(key), () -> Bytes.of(value));
  }

  @ParameterizedTest
  @CsvSource({
    "/kubernetes.io/,routes/n/a,route.openshift.io/v1,Route,n",
    "/a/b/,services/specs/n/a,v1,Service,n",
    "/services/,minions/a,v1,Node,''",
    "/größe/,x.io/pods/n/a,x.io/v1,Pod,n",
    "/registry/inner/,x.io/widgets/a,x.io/v1,Widget,''",
    "/,pods/n/a,v1,Pod,n"
  })
  void anObjectTellsItsRoot(String root, String path, String version, String kind, String namespace)
      throws E2dException {
    take(
        root + path,
        "{'apiVersion':'%s','kind':'%s','metadata':{'name':'a','namespace':'%s','uid':'u'}}"
            .formatted(version, kind, namespace)
            .replace('\'', '"'));
    assertEquals(root, finder.roots().impliedRoot());
    assertEquals(
        Bytes.of(root + path), finder.roots().object(Bytes.of(root + path)).orElseThrow().key());
  }

  @Test
  void encryptedValuesTellTheOutermostRootUnlessAnInnerOneHasItsOwnNamespaces()
      throws E2dException {
    take("/k/x.io/secrets/n/a", ENCRYPTED);
    take("/k/secrets/namespaces/a", ENCRYPTED);
    take("/registry/x.io/pods/n/a", ENCRYPTED);
    take("/k/inner/namespaces/a", ENCRYPTED);
    assertEquals(List.of("/k/"), finder.roots().found());
    take("/k/inner/namespaces/kube-system", ENCRYPTED);
    assertEquals(List.of("/k/inner/", "/k/"), finder.roots().found());
  }

  @Test
  void otherProgramsAndDeletionsTellNothing() throws E2dException {
    take("/app/secrets/n/a", "{\"metadata\":{\"name\":\"a\",\"namespace\":\"n\"}}");
    for (int i = 0; i < 100; i++) {
      take("/k/pods/n/" + i, "");
    }
    assertEquals(KubernetesRoots.DEFAULT, finder.roots());
    take("/k/pods/n/a", "k8s\0");
    assertEquals("/k/", finder.roots().impliedRoot());
  }
}
