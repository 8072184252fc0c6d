import {
  defaultInstallation,
  defaultSecretsPrefix,
  memoryCapName,
  setupDescription,
} from '../../../../infra/constructs/settings.ts';
import { type Reader, readerAt } from '../../../../shared/advice/reader.ts';
import { type Advice, adviceFrom } from '../../../../shared/errors/advice.ts';
import { shellQuote } from '../../../../shared/text/shell-quote.ts';
import { type CfnStack, prefixOf } from './outputs.ts';

/** Advice on how to change a stack with the tool that made it. Deploying with another tool can replace its secrets. */
export interface Remedies {
  /** Deploys this version and uploads its code. */
  readonly deploy: Advice;
  /** An ordinary update does not restore what was edited or deleted outside CloudFormation. */
  readonly revertDrift: Advice;
  allow(repositories: string): Advice;
  setConsole(isOn: boolean): Advice;
  setConcurrency(control: number, lines: number): Advice;
  setMemory(megabytes: number): Advice;
}

type Origin = Pick<CfnStack, 'outputs' | 'description'>;

/** Only setup adds `TemplateHash`. A failed creation has no outputs, so its description decides. */
export const isDeployedBySetup = ({ outputs, description }: Origin): boolean =>
  Object.keys(outputs).length > 0 ? Boolean(outputs['TemplateHash']) : description === setupDescription;

/** For an installation that the command's flags may not name. */
export const installationReader = (installation: string): Reader =>
  readerAt({ mode: 'installation', installation }, 'terminal');

export function remediesFor(name: string, cfnStack: Origin): Remedies {
  if (isDeployedBySetup(cfnStack)) {
    return {
      deploy: [{ verb: 'setup' }],
      revertDrift: [{ verb: 'setup', flags: { 'revert-drift': true } }],
      allow: (repositories) => [{ verb: 'setup', flags: { repositories } }],
      setConsole: (isOn) => [{ verb: 'setup', flags: { console: isOn, 'no-console': !isOn } }],
      setConcurrency: (control, lines) => [
        { verb: 'setup', flags: { 'control-concurrency': String(control), 'line-concurrency': String(lines) } },
      ],
      setMemory: (megabytes) => [{ verb: 'setup', flags: { 'max-function-memory': String(megabytes) } }],
    };
  }
  const deploy = (flags = ''): Advice => [cdkCommand(name, cfnStack, `deploy${flags}`)];
  return {
    deploy: deploy(),
    revertDrift: deploy(' --revert-drift'),
    allow: (repositories) =>
      isOwnApp(cfnStack)
        ? ['Set the prop `repositories`.', ...deploy()]
        : deploy(` --parameters ${shellQuote(`Repositories=${repositories}`)}`),
    setConsole: (isOn) =>
      adviceFrom(
        isOwnApp(cfnStack) && `Set the prop \`console\` to ${isOn}.`,
        cdkCommand(name, cfnStack, 'deploy', isOn),
      ),
    setConcurrency: (control, lines) =>
      deploy(` --parameters ControlConcurrency=${control} --parameters LineConcurrency=${lines}`),
    setMemory: (megabytes) =>
      cfnStack.outputs[memoryCapName] === undefined
        ? deploy(` --parameters ${memoryCapName}=${megabytes}`)
        : [`Set the prop \`maxFunctionMemory\` to ${megabytes}.`, ...deploy()],
  };
}

/** Only `lockkeeper/cdk` adds this output. */
const isOwnApp = ({ outputs }: Origin): boolean => outputs['AllowedRepositories'] !== undefined;

/**
 * The CDK does not save `-c` options. Without them, a checkout acts on another CloudFormation stack, replaces the
 * secrets or removes the console.
 */
export function cdkCommand(
  name: string,
  cfnStack: Origin,
  command: string,
  hasConsole = cfnStack.outputs['ConsoleUrl'] !== undefined,
): string {
  if (isOwnApp(cfnStack)) return `In the CDK app that defines ${name}, run \`npx cdk ${command}\`.`;
  const prefix = prefixOf(cfnStack.outputs['WebhookSecretName'] ?? defaultSecretsPrefix);
  const options = `${name === defaultInstallation ? '' : ` -c stack=${shellQuote(name)}`}${prefix === defaultSecretsPrefix ? '' : ` -c secretsPrefix=${shellQuote(prefix)}`}`;
  return `In your checkout of Lockkeeper, run \`npx cdk ${command}${options}${hasConsole ? ' -c console=true' : ''}\`.`;
}
