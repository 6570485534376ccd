import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requires } from '@lictor/test-kit';
import { must, prepareImage } from '../../compose/support/engine.ts';
import { BIN } from '../../support/control-plane.ts';
import { type Finished, missingPrograms, ROOT, run } from '../../support/process.ts';

const SCRIPT = join(import.meta.dirname, 'cluster.sh');
const PATH = `${BIN}:${process.env['PATH']}:/usr/sbin`;

/** The image that the chart and the plain manifests get in tests. */
export const IMAGE = 'lictor:dev';

/** Whether this machine can run nodes. In CI a missing requirement is an error. */
export function canRunNodes(): boolean {
  const programs = ['kubelet', 'kubectl', 'helm', 'coredns'].map((name) => join(BIN, name));
  if (missingPrograms(...programs, 'containerd', 'ctr', 'busybox', 'docker', 'jq', 'curl').length > 0) return false;
  return requires('root and cgroup v1, for Kubernetes nodes', process.getuid?.() === 0 && existsSync('/sys/fs/cgroup/memory/tasks'));
}

/** A real Kubernetes with nodes, in namespaces of its own and without a route out. Its nodes have `IMAGE`, built from the present bundle. */
export class KubernetesCluster {
  readonly #folder = mkdtempSync(join(tmpdir(), 'lictor-nodes-'));
  /** The working folder of commands. It has a link to `deploy`, so that they find the chart as they do in a clone. */
  readonly home = join(this.#folder, 'home');
  /** A command that runs another one in the cluster's network, where the addresses of pods and Services can be reached. */
  readonly enter = ['env', `PATH=${PATH}`, `HOME=${this.home}`, SCRIPT, 'run', this.#folder] as const;

  async start(nodes: number): Promise<void> {
    mkdirSync(this.home);
    symlinkSync(join(ROOT, 'deploy'), join(this.home, 'deploy'));
    const archive = join(this.#folder, 'image.tar');
    const up = this.#script('up', String(nodes));
    try {
      const problem = prepareImage(IMAGE);
      if (problem !== undefined) throw new Error(problem);
      must('docker', ['save', '--output', archive, IMAGE]);
    } finally {
      await up;
    }
    await this.loadImage(archive);
    rmSync(archive);
  }

  /** Gives all nodes the images of an archive that `docker save` has written. */
  async loadImage(archive: string): Promise<void> {
    await this.#script('load-image', archive);
  }

  /** Runs a script of bash, which ends at the first command that fails. */
  attempt(script: string, input = ''): Promise<Finished> {
    const [command, ...args] = this.enter;
    return run(command, [...args, 'bash', '-euo', 'pipefail', '-c', script], { cwd: this.home, input });
  }

  /** Runs a script, and returns its output without the last newline. @throws Error with all output when it fails */
  async sh(script: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(script, input);
    if (code !== 0) throw new Error(`${script}\nended with ${code}:\n${stdout}${stderr}`);
    return stdout.trimEnd();
  }

  /** Runs a script in a pod, which is `NAMESPACE POD` in kubectl's words. */
  inPod(pod: string, script: string): Promise<string> {
    return this.sh(`kubectl -n ${pod.replace(' ', ' exec -i ')} -- sh 2>/dev/null`, script);
  }

  /** Returns what explains a failure: the pods, the latest warnings, and the end of the logs of Lictor's containers. */
  async describe(): Promise<string> {
    const { stdout } = await this.attempt(`set +e; kubectl get pods -A -o wide; kubectl events -A --types Warning | tail -15
      kubectl get pods -A --no-headers -o custom-columns=:metadata.namespace,:metadata.name | while read -r namespace name; do
        kubectl -n $namespace logs $name --all-containers --prefix --tail 200 --request-timeout 3s 2>&1 | grep -iE 'warn|error' | tail -4
      done | cut -c 1-300`);
    return stdout;
  }

  /** Cuts the power of the node `nodeN`. */
  async killNode(name: string): Promise<void> {
    await this.#script('kill-node', name.replace('node', ''));
  }

  async stop(): Promise<void> {
    await this.#script('down');
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #script(verb: string, ...args: readonly string[]): Promise<void> {
    const { code, stdout, stderr } = await run(SCRIPT, [verb, this.#folder, ...args], { env: { PATH } });
    if (code !== 0) throw new Error(`cluster.sh ${verb}: ${stdout}${stderr}`);
  }
}
