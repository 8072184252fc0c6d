import { Aws, RemovalPolicy, Stack } from 'aws-cdk-lib';
import { PolicyDocument, PolicyStatement, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { LogGroup, RetentionDays } from 'aws-cdk-lib/aws-logs';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { CfnStateMachine } from 'aws-cdk-lib/aws-stepfunctions';
import { Construct } from 'constructs';
import { approvalStates } from './approval-states.ts';
import { send } from './grants.ts';
import { acknowledgeMachineWildcard } from './nag-suppressions.ts';

/**
 * The state machine that waits for approval and replans stale plans (P7). It is a Standard workflow because an execution can last days. Each
 * approval request costs at most ten transitions.
 */
export class LockkeeperApprovalFlow extends Construct {
  readonly arn: string;

  constructor(scope: Construct, id: string, controlQueue: IQueue) {
    super(scope, id);
    const logGroup = new LogGroup(this, 'Log', {
      // Log groups with this prefix share one resource policy entry. Other names each add an entry to a size-limited policy.
      logGroupName: `/aws/vendedlogs/states/${Aws.STACK_NAME}-approval`,
      retention: RetentionDays.THREE_MONTHS,
      removalPolicy: RemovalPolicy.DESTROY,
    });
    const role = new Role(this, 'Role', {
      assumedBy: new ServicePrincipal('states.amazonaws.com', {
        conditions: { StringEquals: { 'aws:SourceAccount': Stack.of(this).account } },
      }),
      inlinePolicies: { work: new PolicyDocument({ statements: [send(controlQueue), deliverLogs, trace] }) },
    });
    acknowledgeMachineWildcard(role);
    const states = approvalStates({ controlQueueUrl: controlQueue.queueUrl, partition: Aws.PARTITION });
    const machine = new CfnStateMachine(this, 'StateMachine', {
      stateMachineType: 'STANDARD',
      roleArn: role.roleArn,
      definitionString: Stack.of(this).toJsonString(states),
      tracingConfiguration: { enabled: true },
      loggingConfiguration: {
        level: 'ALL',
        // Execution data contains task tokens, which would let a log reader respond in place of an approver.
        includeExecutionData: false,
        destinations: [{ cloudWatchLogsLogGroup: { logGroupArn: logGroup.logGroupArn } }],
      },
    });
    this.arn = machine.attrArn;
  }
}

/** Log delivery actions do not support resource-level permissions. */
const deliverLogs = new PolicyStatement({
  actions: [
    'logs:CreateLogDelivery',
    'logs:GetLogDelivery',
    'logs:UpdateLogDelivery',
    'logs:DeleteLogDelivery',
    'logs:ListLogDeliveries',
    'logs:PutResourcePolicy',
    'logs:DescribeResourcePolicies',
    'logs:DescribeLogGroups',
  ],
  resources: ['*'],
});

const trace = new PolicyStatement({
  actions: ['xray:PutTraceSegments', 'xray:PutTelemetryRecords', 'xray:GetSamplingRules', 'xray:GetSamplingTargets'],
  resources: ['*'],
});
