package sh.crit.e2d.keyspace.internal.controlplane.guide;

import java.util.regex.Pattern;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod.Flag;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.StaticPod.Mount;

/** The flags and volumes that kubeadm itself writes into its manifests. */
final class KubeadmDefaults {
  private static final Pattern FLAGS =
      Pattern.compile(
          """
          (allow-privileged|enable-bootstrap-token-auth|leader-elect|(peer-)?client-cert-auth
            |use-service-account-credentials|allocate-node-cidrs
            |experimental-initial-corrupt-check)=true
          |authorization-mode=Node,RBAC|enable-admission-plugins=NodeRestriction
          |bind-address=127.0.0.1|controllers=\\*,bootstrapsigner,tokencleaner|snapshot-count=10000
          |feature-gates=InitialCorruptCheck=true|listen-metrics-urls=http://127.0.0.1:2381
          |(experimental-)?watch-progress-notify-interval=5s
          |kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname
          |service-account-issuer=https://kubernetes.default.svc.cluster.local
          |requestheader-[a-z-]+=(front-proxy-client|X-Remote-(Extra-|Group|User))
          |((authentication|authorization)-)?kubeconfig=.*
          |(secure-port|service-cluster-ip-range|cluster-cidr|cluster-name|etcd-servers)=.*
          |(((requestheader-)?client|root|(peer-)?trusted)-ca-file|etcd-(ca|cert|key)file
            |kubelet-client-(certificate|key)|tls-(cert|private-key)-file
            |(proxy-client-|cluster-signing-|peer-)?(cert|key)-file
            |service-account-(signing-|private-)?key-file)=.*
          """,
          Pattern.COMMENTS);
  private static final Pattern IDENTITY =
      Pattern.compile(
          "advertise-address|name|(data|wal)-dir|config-file|initial-cluster(-state)?|force-new-cluster"
              + "|(initial-advertise|advertise|listen)-(client|peer)-urls");
  private static final Pattern VOLUMES =
      Pattern.compile(
          "ca-certs|k8s-certs|kubeconfig|flexvolume-dir|etcd-certs(-\\d+)?|etcd-data"
              + "|etc-pki(-ca-trust|-tls-certs)?|(etc|usr-share|usr-local-share)-ca-certificates");

  private KubeadmDefaults() {}

  static boolean includes(Flag flag) {
    return FLAGS.matcher(flag.name() + "=" + flag.value()).matches();
  }

  static boolean includes(Mount mount) {
    return VOLUMES.matcher(mount.name()).matches();
  }

  /** Whether a flag is specific to one machine, so that kubeadm must choose it again. */
  static boolean isIdentity(Flag flag) {
    return IDENTITY.matcher(flag.name()).matches();
  }
}
