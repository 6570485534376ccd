import { ALL_OPTIONS, type LoadRequest, type Option } from '@lictor/config/internal';
import { adviseDuration, parseDuration } from '@lictor/protocol/internal';
import { booleanFlag, type Flag, FlagError, type Flags, listFlag, stringFlag } from '../../framework/flags.ts';

type Texts = readonly string[];

export interface AgentFlags {
  readonly flags: Flags;
  /** Turns the values of the parsed flags into a request to load the configuration. */
  readonly request: (values: Readonly<Record<string, unknown>>) => LoadRequest;
}

/**
 * Creates the agent's flags from the table of its options. Each run needs its own, because -config-file and -config-dir add to one list: the
 * order in which they are given decides which file takes precedence.
 */
export function createAgentFlags(): AgentFlags {
  const configPaths: string[] = [];
  const pathFlag = (usage: string): Flag<Texts> => ({
    usage,
    placeholder: 'path',
    initial: [],
    parse: (text, previous) => {
      configPaths.push(text);
      return [...previous, text];
    },
  });
  const optionFlags = (ALL_OPTIONS as readonly Option[]).flatMap((option) =>
    option.flag === undefined ? [] : [[option.flag, optionFlag(option)] as const],
  );
  const flags: Flags = {
    ...Object.fromEntries(optionFlags),
    dev: booleanFlag('Run a server for development. It keeps its data in memory only.'),
    'config-file': pathFlag('Read configuration from this .hcl or .json file. May be given more than once.'),
    'config-dir': pathFlag('Read all .hcl and .json files in this directory, in lexical order. May be given more than once.'),
    'config-format': stringFlag("Read every file as 'hcl' or 'json', regardless of its extension.", '', 'format'),
    hcl: listFlag('Apply this configuration text. It takes precedence over files and flags. May be given more than once.', 'text'),
  };
  return {
    flags,
    request: (values) => ({
      isDevMode: values['dev'] === true,
      configPaths,
      configFormat: typeof values['config-format'] === 'string' ? values['config-format'] : '',
      hclFragments: (values['hcl'] as Texts | undefined) ?? [],
      flags: new Map(
        optionFlags.flatMap(([name]): [string, Texts][] => {
          const texts = (values[name] as Texts | undefined) ?? [];
          return texts.length === 0 ? [] : [[name, texts]];
        }),
      ),
    }),
  };
}

/**
 * A flag for an option. Its text is decoded later, together with the values of files. Texts that Go's flag package refuses are refused here.
 */
function optionFlag(option: Option): Flag<Texts> {
  const repeatable = option.type === 'strings' || option.type === 'stringMap';
  return {
    usage: option.doc + (repeatable ? ' May be given more than once.' : ''),
    placeholder: option.type === 'bool' ? '' : option.type === 'strings' ? 'string' : option.type,
    isBoolean: option.type === 'bool',
    initial: [],
    parse: (text, previous) => {
      const isValid =
        (option.type !== 'int' || /^[+-]?\d+$/.test(text)) &&
        (option.type !== 'bool' || /^(1|0|t|f|T|F|true|false|TRUE|FALSE|True|False)$/.test(text));
      if (!isValid) throw new FlagError('parse error');
      if (option.type === 'duration' && parseDuration(text) === undefined) throw new FlagError(adviseDuration(text));
      return [...previous, text];
    },
  };
}
