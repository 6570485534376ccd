import { agentEnvironment, isGossipEncrypted } from '@lictor/agent/internal';
import {
  checkProductionFiles,
  loadConfig,
  NOTHING_REQUESTED,
  PRODUCTION_RULES,
  type ProductionRule,
  type RuntimeConfig,
} from '@lictor/config/internal';
import type { InputPlace } from '@lictor/protocol/internal';
import { CommandFailure, defineCommand, describeError, EXIT } from '../framework/command.ts';
import { booleanFlag, listFlag, stringFlag } from '../framework/flags.ts';
import { type Io, print, printError } from '../framework/io.ts';
import { readWatch } from './agent/watch-definition.ts';
import { createWatchQuery } from './watch-plan.ts';

export const command = defineCommand({
  usage: `
Usage: {program} validate [options] FILE_OR_DIRECTORY...

  Checks configuration files as the agent does on startup, and prints the
  problems. Give it all files of the agent together, because some are only valid
  with the others.

  With -production it also names each insecure or fragile setting with its
  remedy, and exits with 2 if there is one. See docs/production.md.

      $ {program} validate -production /etc/lictor.d
`,
  flags: {
    'config-format': stringFlag("Read every file as 'hcl' or 'json', regardless of its extension.", '', 'format'),
    production: booleanFlag('Also apply the rules for production.'),
    skip: listFlag('Use with -production: leave this rule out. May be given several times.', 'rule'),
    quiet: booleanFlag('Print nothing if the configuration is valid.'),
  },
  run: async ({ flags, args, io }) => {
    const configFormat = flags['config-format'];
    if (args.length === 0) throw new CommandFailure('Must specify at least one config file or directory');
    if (configFormat !== '' && configFormat !== 'json' && configFormat !== 'hcl') {
      throw new CommandFailure("-config-format must be either 'hcl' or 'json");
    }
    if (flags.skip.length > 0 && !flags.production) throw new CommandFailure('-skip requires -production');
    requireKnownRules(flags.skip);
    // The configuration may be for another machine, so problems that concern only this machine's network are warnings.
    const problems: string[] = [];
    const templated = new Set<string>();
    const environment = {
      ...agentEnvironment,
      inspect: findWatchProblems,
      onMachineProblem: (problem: string) => void problems.push(`On this machine: ${problem}`),
      onAddressTemplate: (key: string) => void templated.add(key),
    };
    const config = loadConfig({ ...NOTHING_REQUESTED, configPaths: args, configFormat }, environment);
    if (!flags.quiet) for (const warning of new Set([...problems, ...config.warnings])) printError(io, warning);
    if (flags.production) requireProductionRules(config, templated, flags, io);
    if (!flags.quiet) print(io, flags.production ? 'Configuration is valid for production!' : 'Configuration is valid!');
  },
});

function requireKnownRules(names: readonly string[]): void {
  const known = PRODUCTION_RULES.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new CommandFailure(`Unknown rule: ${unknown}. The rules are ${known.join(', ')}.`);
}

/**
 * Prints each broken rule with its remedy, and the rules that the files do not decide.
 * @param templated the options of `addresses` that depend on a template
 * @throws CommandFailure if a rule is broken
 */
function requireProductionRules(
  config: RuntimeConfig,
  templated: ReadonlySet<string>,
  { skip, quiet }: { readonly skip: readonly string[]; readonly quiet: boolean },
  io: Io,
): void {
  const { broken, unchecked } = checkProductionFiles({ ...config, hasGossipKey: isGossipEncrypted(config) });
  const reportUnchecked = (reason: string, applies: (rule: ProductionRule) => boolean): void => {
    const rules = PRODUCTION_RULES.filter((rule) => applies(rule) && !broken.includes(rule) && !skip.includes(rule.name));
    if (rules.length === 0 || quiet) return;
    const names = rules.map(({ name }) => name).join(', ');
    printError(io, `Not checked, because ${reason}: ${names}. Run "${io.program} doctor -production" once the agent runs.`);
  };
  reportUnchecked('auto_config supplies the settings', (rule) => unchecked.includes(rule));
  reportUnchecked('address templates depend on the machine', ({ addressKey = '' }) => templated.has(addressKey));
  reportUnchecked('the cluster stores the settings', (rule) => (rule.isBrokenByTokens ?? rule.isBrokenByAccess) !== undefined);
  const findings = broken.filter(({ name }) => !skip.includes(name));
  if (findings.length === 0) return;
  for (const { name, problem, remedy } of findings) print(io, `${name}: ${problem}\n    Remedy: ${remedy}`);
  throw new CommandFailure('The configuration is not ready for production. If a setting is deliberate, add -skip RULE.', EXIT.other);
}

/** Finds watches that cannot run. The agent starts without them and logs a warning. */
function findWatchProblems({ watches }: RuntimeConfig, placeOf: (block: object) => InputPlace | undefined): string[] {
  return watches.flatMap((watch, position) => {
    try {
      createWatchQuery(readWatch(watch).parameters, () => {
        throw new Error('validate does not contact an agent');
      });
      return [];
    } catch (error) {
      const { file = '', line = '' } = placeOf(watch) ?? {};
      return [`watches[${position}] of ${file}:${line} cannot run: ${describeError(error)}`];
    }
  });
}
