import { systemClock } from '@lictor/base/system';
import { CommandFailure, defineApiCommand, withErrorPrefix } from '../../framework/command.ts';
import { EXIT } from '../../framework/exit-codes.ts';
import { stringFlag } from '../../framework/flag-types.ts';
import { print } from '../../framework/io.ts';
import { printable } from '../../text/printable.ts';
import { adminProxyFlags, isInSidecar, openAdminProxy } from './admin-proxy.ts';
import { askAgentAbout } from './ask-agent.ts';
import { good, printFinding, withPodRemedies } from './examination.ts';

const FAILURE = 'Error running the tests';

export const command = defineApiCommand({
  synopsis: 'Find out why a proxy does not reach an upstream',
  usage: `
Usage: {program} troubleshoot proxy [options]

  Examines an Envoy or a built-in proxy on this machine: its certificates, its
  way to one upstream, the health of that upstream, and the intentions. Each
  fault is marked with ! and has its remedies. The exit code is 0 whenever the
  proxy has answered.

      $ {program} troubleshoot proxy -upstream-envoy-id db
      $ {program} troubleshoot proxy -upstream-ip 240.0.0.1
`,
  flags: {
    ...adminProxyFlags,
    'upstream-envoy-id': stringFlag('Examine the explicit upstream with this ID. Also UPSTREAM_ENVOY_ID.', '', 'id'),
    'upstream-ip': stringFlag('Examine the upstream of a transparent proxy at this address. Also UPSTREAM_IP.', '', 'ip'),
  },
  run: async ({ flags, io, client }) => {
    const ip = flags['upstream-ip'] || (io.env.UPSTREAM_IP ?? '');
    const id = flags['upstream-envoy-id'] || (flags['upstream-ip'] === '' ? (io.env.UPSTREAM_ENVOY_ID ?? '') : '');
    if (id === '' && ip === '') {
      const advice = `Please run \`${io.program} troubleshoot upstreams\` to find the corresponding upstream.`;
      throw new CommandFailure(`-upstream-envoy-id OR -upstream-ip is required.\n${advice}`);
    }
    const proxy = await openAdminProxy(flags, io, FAILURE);
    const examination = await withErrorPrefix(FAILURE, () => proxy.examine({ id, ip }, systemClock.now()));
    const { ofProxy, ofUpstream } = examination;
    const { findings: ofAgent, whyNoIntentions } = await askAgentAbout(examination, client, io.signal);
    const summary = ofUpstream.every(({ isGood }) => isGood) ? [good('Upstream resources are valid')] : [];
    const findings = [...ofProxy, ...ofUpstream, ...summary, ...ofAgent];
    print(io, '==> Validation');
    for (const finding of findings) printFinding(isInSidecar(io.env) ? withPodRemedies(finding) : finding, io);
    if (findings.some(({ isGood }) => !isGood)) return EXIT.ok;
    print(io, '  If you are still experiencing issues, you can:');
    if (whyNoIntentions !== undefined) print(io, `  -> Check the intentions, which were not examined: ${printable(whyNoIntentions)}`);
    print(io, "  -> See in the log of the upstream's sidecar whether it reaches its application");
    if (id === '') print(io, `  -> See whether the name that the application dials resolves to ${ip}`);
    return EXIT.ok;
  },
});
