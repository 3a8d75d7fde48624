// Kubernetes' real etcd, API server and controllers, on a lab's desk. The shell gets `kubectl` and
// `helm` for them.
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { KUBERNETES } from "../../../scripts/conda-programs.ts";
import { Machines } from "../../harness/machines.ts";
import { until } from "../../harness/until.ts";
import { DESK } from "./podman.ts";
import { ROOT, type Shell } from "./shell.ts";

export const API_HOST = Machines.address(DESK);
export const API_PORT = 6443;
export const API_CERTIFICATE = "pki/apiserver.crt";
const CONTROLLERS = "statefulset,garbagecollector,serviceaccount,pvc-protection";

/** A path below the default namespace. Resolves with undefined if there is no such object. */
export type Api = <T>(method: string, path: string, body?: object) => Promise<T | undefined>;

export async function startControlPlane(shell: Shell): Promise<Api> {
  shell.env.PATH = `${KUBERNETES.bin}:${shell.env.PATH}`;
  shell.env.KUBECONFIG = join(shell.dir, "kubeconfig");
  await shell.run(`ln -s "${ROOT}deploy" deploy
    openssl genrsa -out accounts.key 2048
    token=$(openssl rand -hex 16)
    echo "$token,admin,1,system:masters" >tokens.csv
    kubectl config set-credentials admin --token $token
    kubectl config set-cluster lab --server https://${API_HOST}:${API_PORT} \\
      --certificate-authority ${API_CERTIFICATE}
    kubectl config set-context lab --cluster lab --user admin
    kubectl config use-context lab`);
  shell.start("etcd --data-dir etcd --unsafe-no-fsync");
  shell.start(`kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir pki \\
    --bind-address ${API_HOST} --advertise-address ${API_HOST} --secure-port ${API_PORT} \\
    --token-auth-file tokens.csv --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/24 \\
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \\
    --service-account-issuer https://kubernetes.default.svc`);
  const isUp = `curl -fs --cacert ${API_CERTIFICATE} https://${API_HOST}:${API_PORT}/readyz`;
  await until(() => shell.succeeds(`sleep 0.5; ${isUp}`), "the API server");
  shell.start(`kube-controller-manager --kubeconfig kubeconfig --leader-elect=false \\
    --secure-port 0 --controllers ${CONTROLLERS}`);
  // This process is on another network.
  shell.start("kubectl proxy --unix-socket api.sock");
  await until(() => shell.succeeds("test -S api.sock"), "the proxy");
  await shell.run("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted");

  const socketPath = join(shell.dir, "api.sock");
  return async (method, below, body) => {
    const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const path = `/api/v1/namespaces/default/${below}`;
    const call = request({ socketPath, method, path, headers: { "content-type": type } });
    const [response] = (await once(call.end(JSON.stringify(body)), "response")) as [
      IncomingMessage,
    ];
    const [status, answer] = [response.statusCode ?? 0, await text(response)];
    if (status === 404) return undefined;
    if (status >= 300) throw new Error(`${method} ${path}: ${answer}`);
    return JSON.parse(answer);
  };
}
