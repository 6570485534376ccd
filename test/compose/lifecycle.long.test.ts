/** Each of these tests starts the compose cluster several times or builds Lictor, so they run only in `.ci/deep`. */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { IS_DEEP } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ROOT, TestProcess, until } from '../support/process.ts';
import { earlierProgram, hasHistory } from '../upgrade/support/earlier-program.ts';
import { imageBase, must, prepareImage } from './support/engine.ts';
import { ComposeProject, PATIENT } from './support/project.ts';

const RELEASE = '8044f674';
const IMAGE = 'lictor:test';

/** Adds this machine's npm and trusted certificates to the base that needs no registry. */
const BASE_WITH_NPM = `ARG BASE
FROM $BASE
COPY npm /usr/local/lib/node_modules/npm
COPY ca-certificates.crt /etc/ssl/certs/
RUN ln -sf ../lib/node_modules/npm/bin/npx-cli.js /usr/local/bin/npx
ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt`;

describe.runIf(IS_DEEP && prepareImage(IMAGE) === undefined)('the compose cluster', { timeout: 1_800_000 }, () => {
  it("and the README's other two uses work in a clean copy of the sources", async () => {
    const project = createProject();
    const npm = join(realpathSync(must('which', ['npm']).trim()), '../..');
    const buildBase = `mkdir base; cp -rL "$1" /etc/ssl/certs/ca-certificates.crt base; echo "$2" >base/Dockerfile
      docker build --build-arg "BASE=$3" --tag lictor-base:npm base; rm -r base`;
    await project.sh(buildBase, npm, BASE_WITH_NPM, imageBase());
    await project.copySources();
    const secrets = { pull_policy: 'build', build: { args: { BASE: 'lictor-base:npm' }, network: 'host' } };
    writeFileSync(join(project.folder, 'compose.override.yaml'), JSON.stringify({ services: { secrets } }));
    project.env['LICTOR_IMAGE'] = 'lictor:from-sources';
    await project.sh('docker image rm --force "$LICTOR_IMAGE"; docker compose up --wait');
    expect(await project.callerSays(/echo: hello/)).toContain('echo: hello');
    await project.compose('down', '--timeout=0');

    const [up, install = '', example = ''] = readFileSync(join(ROOT, 'README.md'), 'utf8').match(/(?<=^```\w+\n).*?(?=^```$)/gms) ?? [];
    expect(up).toBe('docker compose up\n');
    await project.sh(`mkdir ../shop; echo '{ "private": true }' >../shop/package.json; ${install}`);
    const members = await project.sh('cd ../shop; echo "$2" >example.mts; "$1" example.mts', process.execPath, example);
    expect(members.match(/ alive /g)).toHaveLength(5);
  });

  it('keeps its data through a restart of the engine, and through `down` and `up` with a new CA and subnet', async () => {
    const engine = createEngine();
    const project = createProject();
    await engine.start();
    const withoutImage = `cd "$1/test"; DOCKER_HOST=$2 LICTOR_IMAGE= "$3" --conditions=lictor-source \\
      -e 'import("@lictor/testing/containers").then(({ LictorContainer }) => new LictorContainer().start())'`;
    await expect(project.sh(withoutImage, ROOT, engine.host, process.execPath)).rejects.toThrow(
      'does not exist: run "docker compose build"',
    );
    await project.sh('docker save "$1" | docker -H "$2" load', IMAGE, engine.host);
    project.env['DOCKER_HOST'] = engine.host;
    await project.copySources('compose.yaml', 'deploy/compose');
    await project.sh('docker compose up --wait; docker compose exec server-1 lictor kv put color blue');
    const [running, ca] = [await project.compose('ps', '--services'), await project.secretOf('server-1', 'ca.pem')];

    await engine.stop();
    // An older engine may start a container before the owner of its network, and does not try again (moby/moby#50326).
    if (/cannot join network/.test(await engine.start())) await project.compose('up', '--wait');
    expect(await project.compose('ps', '--services')).toBe(running);
    await project.callerSays(/echo: hello/);

    const management = await project.secretOf('server-1', 'management.token');
    await project.sh('deploy/compose/secrets.sh; docker compose down');
    project.env['LICTOR_SUBNET'] = '10.85.7';
    await project.compose('up', '--wait');
    expect(await project.secretOf('server-1', 'ca.pem')).not.toBe(ca);
    expect(await project.secretOf('server-1', 'management.token')).toBe(management);
    expect(await project.sh('docker compose exec server-1 lictor kv get color')).toBe('blue\n');
    await expect(project.sh('echo "bogus = 1" >deploy/compose/config/typo.hcl; docker compose run --rm secrets')).rejects.toThrow(
      /typo\.hcl:1/,
    );
    await project.sh('echo "log_level = \\"warn\\"" >deploy/compose/config/typo.hcl; docker compose run --rm secrets');
    const keyring = await until(() => project.sh('docker compose exec server-1 lictor keyring -list'), 'the keys are listed', PATIENT);
    expect(keyring).toContain(await project.secretOf('server-1', 'gossip.key'));

    await project.sh(`id=$(docker compose exec echo-sidecar lictor acl token read -self | awk '/AccessorID/ { print $2 }')
      docker compose exec server-1 lictor acl token delete -accessor-id "$id"
      docker compose run --rm tokens && docker compose restart echo-sidecar`);
    await project.callerSays(/echo: hello/);
    await project.sh('docker compose run --rm --entrypoint rm secrets -r /operator/cluster');
    await expect(project.compose('run', '--rm', 'secrets')).rejects.toThrow('the volume with their CA is empty');
  });

  it.runIf(hasHistory())(`of ${RELEASE} keeps its data and tokens in an upgrade with the system's docker-compose`, async () => {
    const released = join(await earlierProgram(RELEASE), '../../../..');
    prepareImage(`lictor:${RELEASE}`, released);
    const project = createProject();
    const systemCompose = (script: string) => project.sh(`PATH=$1; cd deploy/compose; ${script}`, process.env['PATH'] ?? '');
    await project.sh('mkdir deploy; cp -r "$1/deploy/compose" deploy', released);
    await systemCompose(`export LICTOR_IMAGE=lictor:${RELEASE}; ./secrets.sh; docker-compose up -d`);
    await systemCompose('docker-compose exec -T server-1 lictor kv put color blue');
    const token = await systemCompose('docker-compose exec -T echo-sidecar cat /lictor/secrets/service.token');

    await project.sh('rm -r deploy');
    await project.copySources('compose.yaml', 'deploy/compose');
    await systemCompose('docker-compose down --timeout=20; docker-compose up -d');
    await project.callerSays(/echo: hello/);
    expect(await systemCompose('docker-compose exec -T server-1 lictor kv get color')).toBe('blue\n');
    expect(await systemCompose('docker-compose exec -T echo-sidecar cat /lictor/secrets/service.token')).toBe(token);
  });
});

function createProject(): ComposeProject {
  const project = new ComposeProject();
  project.env['LICTOR_IMAGE'] = IMAGE;
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') await project.printLogs();
    await project.remove();
  });
  return project;
}

/** An engine with its own network, mounts and directories, so that a restart does not affect other tests. */
function createEngine() {
  const folder = mkdtempSync(join(tmpdir(), 'engine-'));
  const host = `unix://${folder}/socket`;
  const script = `mount -t tmpfs none /run; ip link set lo up; exec dockerd --host=${host} --data-root=${folder}/data`;
  let daemon: TestProcess | undefined;
  const start = async () => {
    daemon = new TestProcess('unshare', ['--net', '--mount', 'sh', '-ec', script]);
    await daemon.waitFor(/API listen on/, 0, PATIENT.timeoutMs);
    return daemon.output;
  };
  const stop = () => daemon?.stop('SIGTERM');
  onTestFinished(async () => {
    await stop();
    rmSync(folder, { recursive: true, force: true });
  });
  return { host, start, stop };
}
