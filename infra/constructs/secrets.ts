import { ArnFormat, RemovalPolicy, Stack, Validations } from 'aws-cdk-lib';
import { CfnSecret } from 'aws-cdk-lib/aws-secretsmanager';
import { Construct } from 'constructs';

type Generation = CfnSecret.GenerateSecretStringProperty;

/** JSON whose `key` has 64 hex digits: 32 bytes for HMAC-SHA256 or AES-256. */
export const hexKey: Generation = {
  passwordLength: 64,
  excludePunctuation: true,
  excludeUppercase: true,
  excludeCharacters: 'ghijklmnopqrstuvwxyz',
  requireEachIncludedType: false,
  secretStringTemplate: '{"id":"1"}',
  generateStringKey: 'key',
};

const manualRotationReason =
  'Rotated manually: the secret must match a setting in GitHub or Slack, which a rotation function cannot change.';
const keyRotationReason =
  'Rotated manually, never on a schedule, because replacing the key makes existing fingerprints incomparable and encrypted values unreadable.';

/**
 * Lockkeeper's own five secrets. Their values are generated in the account or set by an operator, so they never appear in the template.
 * Operators create secrets for plans separately, as `<prefix>/<environment>/<NAME>`.
 */
export class LockkeeperSecrets extends Construct {
  /** Generated. The operator copies it into GitHub's webhook settings. */
  readonly webhook: CfnSecret;
  /** Created empty. The operator stores the app id and private key. */
  readonly githubApp: CfnSecret;
  /** Created empty. Storing a bot token and signing secret enables Slack. */
  readonly slack: CfnSecret;
  /** HMAC-SHA256 key, as JSON `{ "id", "key" }` with the key in hex. Retained on deletion because the ledger needs it. */
  readonly fingerprintKey: CfnSecret;
  /** AES-256-GCM key, as JSON `{ "id", "key" }` with the key in hex. Retained on deletion because receipts contain encrypted values. */
  readonly sealingKey: CfnSecret;
  /** ARN patterns of the secrets and parameters that plans may reference. */
  readonly ofPlans: string;
  readonly parametersOfPlans: string;

  constructor(scope: Construct, id: string, prefix: string) {
    super(scope, id);
    const secret = (id: string, name: string, description: string, generate?: Generation): CfnSecret =>
      this.secret(id, `${prefix}/${name}`, description, manualRotationReason, generate);
    const webhookNote = 'Signs GitHub webhooks: paste it into the webhook settings';
    this.webhook = secret('Webhook', 'github-webhook', webhookNote, { passwordLength: 48, excludePunctuation: true });
    this.githubApp = secret('GithubApp', 'github-app', 'JSON {"appId": "…", "privateKey": "…"} of the GitHub App');
    const slackNote = 'JSON {"botToken": "xoxb-…", "signingSecret": "…"} of the Slack app; empty: no Slack';
    this.slack = secret('Slack', 'slack', slackNote);
    const key = (id: string, name: string, description: string): CfnSecret =>
      this.key(id, `${prefix}/${name}`, description);
    this.fingerprintKey = key('FingerprintKey', 'fingerprint-key', 'Key of the fingerprints in ledger and receipts');
    this.sealingKey = key('SealingKey', 'sealing-key', 'Key that seals secret values beside a run and in receipts');
    this.ofPlans = Stack.of(this).formatArn({
      service: 'secretsmanager',
      resource: 'secret',
      resourceName: `${prefix}/*/*`,
      arnFormat: ArnFormat.COLON_RESOURCE_NAME,
    });
    this.parametersOfPlans = Stack.of(this).formatArn({
      service: 'ssm',
      resource: 'parameter',
      resourceName: `${prefix}/*/*`,
    });
  }

  /** Creates a retained key. A failed first deployment deletes it, because its fixed name would block the next attempt. */
  private key(id: string, name: string, description: string): CfnSecret {
    const secret = this.secret(id, name, description, keyRotationReason, hexKey);
    secret.applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
    return secret;
  }

  /** @param reason why it is not rotated automatically. */
  private secret(id: string, name: string, description: string, reason: string, generate?: Generation): CfnSecret {
    const secret = new CfnSecret(this, id, { name, description, ...(generate && { generateSecretString: generate }) });
    Validations.of(secret).acknowledge({ id: 'AwsSolutions-SMG4', reason });
    return secret;
  }
}
