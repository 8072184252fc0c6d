import { defaultInstallation, defaultSecretsPrefix, setupDescription } from '../../../../infra/constructs/settings.ts';
import { shellQuote } from '../../../../shared/text/shell-quote.ts';
import { type CfnStack, prefixOf } from './outputs.ts';

/** Sentences that say how to change a stack with the tool that made it. Deploying with another tool can replace its secrets. */
export interface Remedies {
  /** Deploys this version and uploads its code. */
  readonly deploy: string;
  /** An ordinary update does not restore what was edited or deleted outside CloudFormation. */
  readonly revertDrift: string;
  allow(repositories: string): string;
  setConsole(isOn: boolean): string;
  setConcurrency(control: number, lines: number): string;
}

type Origin = Pick<CfnStack, 'outputs' | 'description'>;

/** Only setup adds `TemplateHash`. A failed creation has no outputs, so its description decides. */
export const isDeployedBySetup = ({ outputs, description }: Origin): boolean =>
  Object.keys(outputs).length > 0 ? Boolean(outputs['TemplateHash']) : description === setupDescription;

export function remediesFor(name: string, cfnStack: Origin): Remedies {
  if (isDeployedBySetup(cfnStack)) {
    const setup = (flags = ''): string => `Run \`lockkeeper aws setup${flags} --installation ${shellQuote(name)}\`.`;
    return {
      deploy: setup(),
      revertDrift: setup(' --revert-drift'),
      allow: (repositories) => setup(` --repositories ${shellQuote(repositories)}`),
      setConsole: (isOn) => setup(isOn ? ' --console' : ' --no-console'),
      setConcurrency: (control, lines) => setup(` --control-concurrency ${control} --line-concurrency ${lines}`),
    };
  }
  const deploy = (flags = ''): string => cdkCommand(name, cfnStack, `deploy${flags}`);
  return {
    deploy: deploy(),
    revertDrift: deploy(' --revert-drift'),
    allow: (repositories) =>
      isOwnApp(cfnStack)
        ? `Set the prop \`repositories\`. ${deploy()}`
        : deploy(` --parameters ${shellQuote(`Repositories=${repositories}`)}`),
    setConsole: (isOn) =>
      `${isOwnApp(cfnStack) ? `Set the prop \`console\` to ${isOn}. ` : ''}${cdkCommand(name, cfnStack, 'deploy', isOn)}`,
    setConcurrency: (control, lines) =>
      deploy(` --parameters ControlConcurrency=${control} --parameters LineConcurrency=${lines}`),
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
