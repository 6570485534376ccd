/** Clean Debian machines with systemd and without Node: containers on a network that only they share. */
import { hash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { requires } from '@lictor/test-kit';
import { missingEngine, must } from '../../compose/support/engine.ts';
import { type Finished, missingPrograms, run, until } from '../../support/process.ts';

/** The last two are what apt would fetch for Lictor's package, which it cannot on this network. Busybox has a web server. */
const BOOTSTRAP = '--quiet --variant=apt --include=systemd,dbus,ssh,curl,busybox,libatomic1,procps bookworm';
/** systemd needs to write to the container's own cgroups, and to mount the sandboxes of its units. */
const SYSTEMD_FLAGS = ['--cap-add=SYS_ADMIN', '--security-opt=apparmor=unconfined', '--cgroupns=private', '--env=container=docker'];
const BOOT = 'umount -R /sys/fs/cgroup && mount -t cgroup2 none /sys/fs/cgroup && mount --make-rshared / && exec /lib/systemd/systemd';
/** All machines of the image share a key, with which root logs in from one at another. */
const SSH_SETUP = `ssh-keygen -qt ed25519 -N '' -f /root/.ssh/id_ed25519 && cd /root/.ssh && cp id_ed25519.pub authorized_keys &&
  echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >known_hosts`;
const IMAGE = `lictor-debian:${hash('sha256', BOOTSTRAP + SSH_SETUP).slice(0, 12)}`;
const COMMAND_TIMEOUT_MS = 300_000;

/** Whether the tests can make machines and packages. The network needs root. */
export function canRunMachines(): boolean {
  const hasPrograms = missingPrograms('mmdebstrap', 'go', 'nsenter', 'ip').length === 0 && missingEngine() === undefined;
  return hasPrograms && requires('root, for network namespaces', process.getuid?.() === 0);
}

export class Machines {
  /** Every machine can read this folder as /artifacts. */
  readonly artifacts = mkdtempSync(join(tmpdir(), 'lictor-artifacts-'));
  readonly #containers = new Map<string, string>();
  /** This container has the bridge, so that the host gets neither an address nor a route. */
  readonly #switch: string;

  constructor() {
    buildImage(join(this.artifacts, 'debian.tar'));
    this.#switch = startContainer([], 'exec sleep infinity');
    ip(this.#switch, 'link add lan up type bridge');
  }

  async boot(name: string, address: string): Promise<void> {
    const flags = [...SYSTEMD_FLAGS, '--tmpfs=/run', `--hostname=${name}`, `--volume=${this.artifacts}:/artifacts:ro`];
    const id = startContainer(flags, BOOT);
    this.#containers.set(name, id);
    ip(this.#switch, `link add name v${id.slice(0, 12)} up master lan type veth peer name eth0 netns ${pidOf(id)}`);
    ip(id, `address add ${address}/24 dev eth0`);
    // A successor gets the same hardware address, which its neighbours may still have in their ARP caches.
    ip(id, `link set eth0 address 02:00:${address.replaceAll('.', ':')} up`);
    await until(
      async () => /running|degraded/.test((await this.attempt(name, 'systemctl is-system-running --wait')).stdout),
      `${name} has booted`,
    );
  }

  /** Runs commands as root in a login shell, up to the first that fails. */
  attempt(name: string, commands: string): Promise<Finished> {
    return run('docker', ['exec', '--workdir=/root', this.#idOf(name), 'bash', '-lec', commands], { timeoutMs: COMMAND_TIMEOUT_MS });
  }

  /** Returns all output of commands that must succeed. */
  async run(name: string, commands: string): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(name, commands);
    if (code === 0) return stdout + stderr;
    const journal = await this.attempt(name, "journalctl --unit='lictor*' --lines=30 --output=cat");
    throw new Error(`${name}: exit code ${code} of\n${commands}\n${stdout}${stderr}\nThe journal has:\n${journal.stdout}`);
  }

  /** Ends a machine without a shutdown, and loses its disk. */
  destroy(name: string): void {
    // Open connections keep a container's network alive after its end, where it would answer for the address of its successor.
    ip(this.#idOf(name), 'link delete eth0');
    must('docker', ['rm', '--force', this.#idOf(name)]);
    this.#containers.delete(name);
  }

  close(): void {
    must('docker', ['rm', '--force', ...this.#containers.values(), this.#switch]);
    rmSync(this.artifacts, { recursive: true });
  }

  #idOf(name: string): string {
    const id = this.#containers.get(name);
    if (id === undefined) throw new Error(`there is no machine ${name}`);
    return id;
  }
}

function buildImage(tarball: string): void {
  if (must('docker', ['images', '--quiet', IMAGE]) !== '') return;
  must('mmdebstrap', [`--customize-hook=chroot "$1" sh -c "$SSH_SETUP"`, ...BOOTSTRAP.split(' '), tarball], { SSH_SETUP });
  must('docker', ['import', tarball, IMAGE]);
}

function startContainer(flags: readonly string[], command: string): string {
  return must('docker', ['run', '--detach', '--network=none', ...flags, IMAGE, 'sh', '-c', command]).trim();
}

function pidOf(container: string): string {
  return must('docker', ['inspect', '--format={{.State.Pid}}', container]).trim();
}

function ip(container: string, words: string): void {
  must('nsenter', ['--net', `--target=${pidOf(container)}`, 'ip', ...words.split(' ')]);
}
