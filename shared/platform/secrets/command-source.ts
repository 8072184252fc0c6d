import type { CommandOutcome } from '../../ports/command-outcome.ts';
import type { Redactor } from '../../redact/redactor.ts';
import type { Scheme, SecretReference } from '../../secrets/reference.ts';
import type { Resolution, SecretSource } from '../../secrets/source.ts';
import { foreignText } from '../../text/quoted.ts';
import type { Environment } from '../aws/aws-clients.ts';
import { gcpPayload } from './api/gcp-payload.ts';
import { parseJson } from './api/session.ts';
import { runCommand } from './run-command.ts';

export interface CommandSourceOptions {
  readonly environment: Environment;
  readonly timeoutMs: number;
  /** Masks secrets in a failed command's output. */
  readonly redactor: Pick<Redactor, 'register' | 'mask'>;
}

/** How to call a secret manager's CLI. `variables` is the prefix of extra environment variables to pass. */
interface SecretCli {
  readonly program: string;
  readonly install: string;
  readonly variables: string;
  args(reference: SecretReference): readonly string[] | undefined;
  decode?(output: Buffer): string | undefined;
}

const secretClis: Readonly<Partial<Record<Scheme, SecretCli>>> = {
  doppler: {
    program: 'doppler',
    install: 'https://docs.doppler.com/docs/install-cli',
    variables: 'DOPPLER_',
    args: (reference) =>
      reference.scheme === 'doppler'
        ? ['secrets', 'get', reference.name, '--plain', '--project', reference.project, '--config', reference.config]
        : undefined,
    // The command adds exactly one line feed.
    decode: (output) => textOf(output)?.replace(/\n$/, ''),
  },
  'gcp-sm': {
    program: 'gcloud',
    install: 'https://cloud.google.com/sdk/docs/install',
    variables: 'CLOUDSDK_',
    args(reference) {
      if (reference.scheme !== 'gcp-sm') return undefined;
      const secret = [`--secret=${reference.name}`, `--project=${reference.project}`];
      return ['secrets', 'versions', 'access', reference.version, ...secret, '--format=json', '--quiet'];
    },
    decode: (output) => parseJson(output.toString('utf8'), gcpPayload)?.text,
  },
  op: {
    program: 'op',
    install: 'https://developer.1password.com/docs/cli/get-started',
    variables: 'OP_',
    args: (reference) => (reference.scheme === 'op' ? ['read', reference.address, '--no-newline'] : undefined),
  },
};

/** Variables that any CLI needs for its configuration and network access. Provider credentials are deliberately excluded. */
const inheritedVariables =
  /^(PATH|HOME|USER|LOGNAME|TMPDIR|LANG|LC_ALL|XDG_\w+|DBUS_SESSION_BUS_ADDRESS|DISPLAY|WAYLAND_DISPLAY|SSL_CERT_\w+|(https?|no|all)_proxy)$/i;

/**
 * Resolves `doppler://`, `op://` and `gcp-sm://` with the locally installed CLIs, without a shell. After one timeout, later lookups fail immediately,
 * because the CLI is probably waiting for a sign-in.
 */
export function commandSource(scheme: 'doppler' | 'op' | 'gcp-sm', options: CommandSourceOptions): SecretSource {
  const { program, install, variables, args, decode = textOf } = secretClis[scheme] as SecretCli;
  const childVariables = Object.entries(options.environment).filter(
    ([name]) => inheritedVariables.test(name) || name.startsWith(variables),
  );
  let hung = false;

  function describeFailure(ended: CommandOutcome): string {
    switch (ended.end) {
      case 'missing':
        return `the command ${program} is not installed, or not on the PATH: ${install}`;
      case 'not-executable':
        return `the command ${program} cannot be executed: check its permissions`;
      case 'timed-out':
        return `the command ${program} timed out after ${options.timeoutMs / 1000} s: sign in to it first`;
      case 'too-large':
        return `the command ${program} printed more than 1 MiB and was stopped`;
      case 'failed':
        return `the command ${program} failed (${ended.exit})${redactedStderr(ended)}`;
      case 'output':
        return `the command ${program} returned an empty value`;
    }
  }

  /** Treats stdout and the CLI's session variables as secrets before masking stderr. */
  function redactedStderr({ bytes, stderr }: Extract<CommandOutcome, { end: 'failed' }>): string {
    for (const [name, value] of childVariables)
      if (/^(OP|DOPPLER|CLOUDSDK)_\w*(SESSION|TOKEN|SECRET|KEY|PASS)/.test(name))
        options.redactor.register(value ?? '', name);
    options.redactor.register(bytes.toString('utf8').trim(), `output of ${program}`);
    const flat = options.redactor.mask(stderr).replace(/\s+/g, ' ').trim();
    return flat === '' ? '' : `: ${foreignText(flat).slice(0, 300)}`;
  }

  async function resolve(_environment: string, reference: SecretReference): Promise<Resolution> {
    const given = args(reference);
    if (given === undefined)
      return { found: false, why: `${program} cannot resolve ${reference.scheme}:// references` };
    if (hung) return { found: false, why: describeFailure({ end: 'timed-out' }) };
    const environment = Object.fromEntries(childVariables);
    const ended = await runCommand({ program, args: given, environment, timeoutMs: options.timeoutMs });
    if (ended.end === 'timed-out') hung = true;
    if (ended.end !== 'output') return { found: false, why: describeFailure(ended) };
    const value = decode(ended.bytes);
    if (value === undefined) return { found: false, why: `the output of ${program} is not UTF-8 text` };
    return value === '' ? { found: false, why: describeFailure(ended) } : { found: true, value };
  }

  return { resolve };
}

/** Undefined unless the bytes are UTF-8. */
function textOf(bytes: Buffer): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
