import { RemovalPolicy, Validations } from 'aws-cdk-lib';
import { AccessLogFormat } from 'aws-cdk-lib/aws-apigateway';
import {
  HttpApi,
  HttpMethod,
  HttpStage,
  LogGroupLogDestination,
  type ThrottleSettings,
} from 'aws-cdk-lib/aws-apigatewayv2';
import { HttpIamAuthorizer } from 'aws-cdk-lib/aws-apigatewayv2-authorizers';
import { HttpLambdaIntegration } from 'aws-cdk-lib/aws-apigatewayv2-integrations';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import { LogGroup, RetentionDays } from 'aws-cdk-lib/aws-logs';
import { Construct } from 'constructs';
import { cliRoutes } from '../../events/cli-request.ts';

/** Requests per second, and burst size. Caps the cost of a flood of unsigned requests. */
const throttle = { rateLimit: 50, burstLimit: 100 };

/** The public HTTP API. GitHub and Slack authenticate with a signature over the raw body; the CLI uses IAM. */
export class LockkeeperApi extends Construct {
  /** Where GitHub sends webhooks, Slack its interactions, and the CLI its requests. */
  readonly urls: { readonly webhook: string; readonly slack: string; readonly cli: string };
  /** Needed to write route ARNs in IAM policies. */
  readonly apiId: string;

  constructor(
    scope: Construct,
    id: string,
    { webhook, interaction, cliApi }: Readonly<Record<'webhook' | 'interaction' | 'cliApi', IFunction>>,
  ) {
    super(scope, id);
    const api = new HttpApi(this, 'Api', {
      description: 'GitHub webhooks, Slack interactions and CLI requests',
      createDefaultStage: false,
    });
    const post = (path: string, id: string, target: IFunction) =>
      api.addRoutes({ path, methods: [HttpMethod.POST], integration: new HttpLambdaIntegration(id, target) });
    const signed = [
      { routes: post('/webhooks/github', 'Github', webhook), sender: 'GitHub signs each delivery' },
      { routes: post('/slack/interactions', 'Slack', interaction), sender: 'Slack signs each interaction' },
    ];
    for (const route of cliRoutes) {
      const integration = new HttpLambdaIntegration('Cli', cliApi);
      api.addRoutes({
        path: `/cli/${route}`,
        methods: [HttpMethod.POST],
        integration,
        authorizer: new HttpIamAuthorizer(),
      });
    }
    const stage = addDefaultStage(this, api, throttle);
    for (const { routes, sender } of signed) {
      for (const route of routes) {
        Validations.of(route).acknowledge({
          id: 'AwsSolutions-APIG4',
          reason: `${sender} with HMAC-SHA256 and cannot use IAM or a token; the function checks that signature over the raw body before it does anything else.`,
        });
      }
    }
    this.urls = {
      webhook: `${stage.url}webhooks/github`,
      slack: `${stage.url}slack/interactions`,
      cli: `${stage.url}cli`,
    };
    this.apiId = api.apiId;
  }
}

/** Adds the stage whose name is not part of the URL, and its access log. */
export function addDefaultStage(scope: Construct, httpApi: HttpApi, throttle: ThrottleSettings): HttpStage {
  const log = new LogGroup(scope, 'Log', {
    retention: RetentionDays.THREE_MONTHS,
    removalPolicy: RemovalPolicy.DESTROY,
  });
  return new HttpStage(scope, 'Stage', {
    httpApi,
    stageName: '$default',
    autoDeploy: true,
    throttle,
    accessLogSettings: { destination: new LogGroupLogDestination(log), format: AccessLogFormat.custom(accessLine) },
  });
}

/** Omits headers and query strings, which could contain secrets. */
const accessLine = JSON.stringify({
  at: '$context.requestTime',
  route: '$context.routeKey',
  status: '$context.status',
  ip: '$context.identity.sourceIp',
  milliseconds: '$context.responseLatency',
  request: '$context.requestId',
});
