package dev.palisade.system.deploy;

import static dev.palisade.system.deploy.Machine.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * The real kubeadm with a real API server. This class does the little that they need of kubelets.
 */
final class Kubeadm {
  /** As a script on the desk reaches the files of the first machine. */
  static final String PKI = "../m1/etc/kubernetes/pki/";

  static final String KUBECTL = "kubectl --kubeconfig ../m1/etc/kubernetes/admin.conf ";

  private static final String KUBEADM = "kubeadm --rootfs \"$PWD\" ";
  private static final String POD = "etc/kubernetes/manifests/etcd.yaml";

  private static final String CONFIGURE =
      """
   cat >kubeadm.yaml <<END
   apiVersion: kubeadm.k8s.io/v1beta4
   kind: ClusterConfiguration
   controlPlaneEndpoint: %s:6443
   kubernetesVersion: $(kubeadm version -o short)
   etcd:
     local:
       imageTag: $(etcd --version | sed -n 's/^etcd Version: //p')-0
   ---
   apiVersion: kubeadm.k8s.io/v1beta4
   kind: InitConfiguration
   nodeRegistration:
     name: %s
     criSocket: unix:///run/absent.sock
   localAPIEndpoint:
     advertiseAddress: %s
   END
   """;

  private static final String API_SERVER =
      """
   cd %s
   exec kube-apiserver --etcd-servers %s --etcd-cafile etcd/ca.crt \
     --etcd-certfile apiserver-etcd-client.crt --etcd-keyfile apiserver-etcd-client.key \
     --advertise-address %s --tls-cert-file apiserver.crt --tls-private-key-file apiserver.key \
     --client-ca-file ca.crt --service-account-key-file sa.pub \
     --service-account-signing-key-file sa.key --service-account-issuer https://kubernetes \
     --service-cluster-ip-range 198.19.1.0/24 --disable-admission-plugins ServiceAccount
   """;

  private final InstalledStore store;
  private final Machine desk;
  private final Process apiServer;

  /** Makes a cluster of these machines, one after the other. */
  Kubeadm(InstalledStore store, List<Machine> machines) throws Exception {
    this.store = store;
    desk = store.desk();
    Machine first = machines.getFirst();
    prepare(first);
    init(first, "etcd local");
    runPod(first);
    store.logInWith(
        "--cacert %1$setcd/ca.crt --cert %1$setcd/healthcheck-client.crt --key %1$setcd/healthcheck-client.key"
            .formatted(PKI));
    store.awaitHealth();
    String urls = machines.stream().map(store::clientUrl).collect(Collectors.joining(","));
    apiServer = desk.start("api.log", API_SERVER.formatted(PKI, urls, desk.address()));
    patiently().untilAsserted(() -> desk.run(curl("/readyz")).ok());
    register(first);
    init(first, "upload-config all");
    for (Machine each : machines.subList(1, machines.size())) {
      join(each);
    }
  }

  Process apiServer() {
    return apiServer;
  }

  /** The beginning of a command line that calls the API server. */
  String curl(String path) {
    return "curl -fsS --cacert %1$sca.crt --cert %1$s%2$s.crt --key %1$s%2$s.key 'https://%3$s:6443%4$s' "
        .formatted(PKI, "apiserver-kubelet-client", desk.address(), path);
  }

  void join(Machine machine) throws Exception {
    machine
        .run(
            """
    mkdir -p etc/kubernetes/pki
    (cd %s; tar c ca.* sa.* front-proxy-ca.* etcd/ca.*) | tar x -C etc/kubernetes/pki
    """
                .formatted(PKI))
        .ok();
    prepare(machine);
    Process join =
        machine.start(
            "join.log",
            KUBEADM
                + "join phase etcd-join --control-plane --node-name %s --apiserver-advertise-address %s"
                    .formatted(machine.name(), machine.address()));
    patiently()
        .until(
            () ->
                !join.isAlive()
                    || machine.read("join.log").contains("Creating static Pod")
                        && machine.folder().resolve(POD).toFile().length() > 0);
    assertThat(machine.folder().resolve(POD)).as(machine.read("join.log")).exists();
    runPod(machine);
    assertThat(join.waitFor()).as(machine.read("join.log")).isZero();
    register(machine);
  }

  void reset(Machine machine) throws Exception {
    String said = machine.run(KUBEADM + "reset phase remove-etcd-member").ok();
    // The node may record its removal while kubeadm deletes its folder. Then kubeadm tries again.
    String race = "Failed to delete contents of the etcd directory: .*directory not empty";
    assertThat(said.replaceFirst(race, "")).doesNotContain("Failed", "Unable");
    assertThat(machine.folder().resolve("var/lib/etcd")).isEmptyDirectory();
    store.forget(machine);
  }

  private void prepare(Machine machine) throws Exception {
    machine.run(CONFIGURE.formatted(desk.address(), machine.name(), machine.address())).ok();
    init(machine, "certs all", "kubeconfig all", "control-plane apiserver");
  }

  private static void init(Machine machine, String... phases) throws Exception {
    for (String phase : phases) {
      machine.run(KUBEADM + "init phase " + phase + " --config /kubeadm.yaml").ok();
    }
  }

  /** The machine's folder stands for its root. */
  private void runPod(Machine machine) throws IOException {
    String flags =
        YAMLMapper.shared()
            .readTree(machine.read(POD))
            .at("/spec/containers/0/command")
            .valueStream()
            .skip(1)
            .map(flag -> flag.asString().replace("=/", "=\"$PWD\"/"))
            .collect(Collectors.joining(" "));
    store.install(machine, "exec $etcd " + flags);
  }

  /** kubeadm finds the members by their nodes, and by the copies of their static pods. */
  private static void register(Machine machine) throws Exception {
    machine
        .run(
            """
    {
      echo 'apiVersion: v1
    kind: Node
    metadata:
      name: %1$s
      labels: {kubernetes.io/hostname: %1$s}
      annotations: {kubeadm.alpha.kubernetes.io/cri-socket: "unix:///run/absent.sock"}'
      for pod in etc/kubernetes/manifests/*; do
        echo ---; sed 's/^  name: .*/&-%1$s/; s/^spec:/&\\n  nodeName: %1$s/' $pod
      done
    } | %2$s create --validate=false -f -
    """
                .formatted(machine.name(), KUBECTL))
        .ok();
  }
}
