import { Aws, Validations } from 'aws-cdk-lib';
import { HttpApi, HttpMethod } from 'aws-cdk-lib/aws-apigatewayv2';
import { HttpLambdaIntegration } from 'aws-cdk-lib/aws-apigatewayv2-integrations';
import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { CfnSecret } from 'aws-cdk-lib/aws-secretsmanager';
import { Construct } from 'constructs';
import { addDefaultStage } from './api.ts';
import { EntryFunction } from './entry-function.ts';
import type { FunctionsProps } from './functions.ts';
import { consoleGrants } from './grants.ts';
import { acknowledgeConsoleWildcards } from './nag-suppressions.ts';
import { hexKey } from './secrets.ts';
import { consoleSecret } from './settings.ts';

/**
 * Requests per second, and burst size. A new account has no concurrency to reserve, so this also bounds the console's
 * share of it: requests that take 200 ms occupy four executions.
 */
const throttle = { rateLimit: 20, burstLimit: 40 };
/** API Gateway gives up after 30 seconds. */
const TIMEOUT_SECONDS = 25;

type ConsoleProps = Pick<
  FunctionsProps,
  'table' | 'bucket' | 'queues' | 'secretsPrefix' | 'repositories' | 'code' | 'memory'
>;

/** The web console. It has an HTTP API of its own, so that a flood cannot use up the webhooks' throttle. */
export class LockkeeperConsole extends Construct {
  /** Ends with a slash. */
  readonly url: string;
  readonly function: LambdaFunction;

  constructor(scope: Construct, id: string, props: ConsoleProps) {
    super(scope, id);
    const { table, bucket, queues, secretsPrefix, repositories, code, memory } = props;
    const api = new HttpApi(this, 'Api', { description: 'The web console', createDefaultStage: false });
    this.url = addDefaultStage(this, api, throttle).url;
    const secret = signInSecret(this, secretsPrefix);
    const entry = new EntryFunction(this, 'Server', {
      entry: 'console',
      description: 'Serves the web console to users who sign in with GitHub',
      timeoutSeconds: TIMEOUT_SECONDS,
      memoryMiB: memory(1024),
      environment: {
        TABLE_NAME: table.table.tableName,
        BUCKET_NAME: bucket.bucket.bucketName,
        CONTROL_QUEUE_URL: queues.control.queueUrl,
        CONSOLE_URL: this.url,
        CONSOLE_SECRET_ID: secret.ref,
        STACK_NAME: Aws.STACK_NAME,
        REPOSITORIES: repositories,
      },
      permissions: consoleGrants({ table: table.table, bucket: bucket.bucket, control: queues.control, secret }),
      code,
    });
    acknowledgeConsoleWildcards(entry.role, bucket);
    this.function = entry.function;
    const integration = new HttpLambdaIntegration('Server', entry.function);
    const routes = [
      ...api.addRoutes({ path: '/', methods: [HttpMethod.GET], integration }),
      ...api.addRoutes({ path: '/{path+}', methods: [HttpMethod.GET, HttpMethod.POST], integration }),
    ];
    for (const route of routes) {
      Validations.of(route).acknowledge({
        id: 'AwsSolutions-APIG4',
        reason:
          'Users sign in with GitHub and have no AWS identity. The function checks their session and their access to the repository on each request.',
      });
    }
  }
}

/**
 * One secret holds the generated session key and the App's OAuth client, because each secret has a monthly price.
 * Changing `generateSecretString` would make CloudFormation overwrite the stored client.
 */
function signInSecret(scope: Construct, prefix: string): CfnSecret {
  const secret = new CfnSecret(scope, 'Secret', {
    name: `${prefix}/${consoleSecret}`,
    description: 'JSON {"clientId", "clientSecret"} of the GitHub App, and the generated "sessionKey" of the console',
    generateSecretString: {
      ...hexKey,
      secretStringTemplate: '{"clientId":"","clientSecret":""}',
      generateStringKey: 'sessionKey',
    },
  });
  Validations.of(secret).acknowledge({
    id: 'AwsSolutions-SMG4',
    reason:
      'Rotated manually: GitHub has no API that generates a client secret, so a rotation function could not replace the stored one.',
  });
  return secret;
}
