import { Duration, Stack } from 'aws-cdk-lib';
import { PolicyDocument, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import type { Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { CfnSchedule } from 'aws-cdk-lib/aws-scheduler';
import { Construct } from 'constructs';
import { allow } from './grants.ts';

const MINUTES = 15;
/** In UTC, at a time with few pushes. */
const NIGHTLY = 'cron(17 3 * * ? *)';

/**
 * Schedules the sweep every 15 minutes and the cleanup every night. An undelivered event is dropped before the next is due: the next sweep
 * finds the same work, so a lost event only costs one interval.
 */
export class LockkeeperSchedule extends Construct {
  readonly name: string;

  constructor(scope: Construct, id: string, target: LambdaFunction) {
    super(scope, id);
    const maxAge = Duration.minutes(MINUTES - 5);
    // The scheduler's retry policy ends once Lambda accepts the event, so Lambda needs its own limit.
    target.configureAsyncInvoke({ maxEventAge: maxAge, retryAttempts: 1 });
    const role = new Role(this, 'Role', {
      assumedBy: new ServicePrincipal('scheduler.amazonaws.com', {
        conditions: { StringEquals: { 'aws:SourceAccount': Stack.of(this).account } },
      }),
      inlinePolicies: {
        invoke: new PolicyDocument({ statements: [allow(['lambda:InvokeFunction'], target.functionArn)] }),
      },
    });
    const retryPolicy = { maximumEventAgeInSeconds: maxAge.toSeconds(), maximumRetryAttempts: 3 };
    const invoked = { arn: target.functionArn, roleArn: role.roleArn, retryPolicy };
    const schedule = new CfnSchedule(this, 'Schedule', {
      description: 'Sweeps for work that is due',
      scheduleExpression: `rate(${MINUTES} minutes)`,
      flexibleTimeWindow: { mode: 'OFF' },
      // The scheduled time identifies duplicate and late events.
      target: { ...invoked, input: JSON.stringify({ scheduledAt: '<aws.scheduler.scheduled-time>' }) },
    });
    this.name = schedule.ref;
    new CfnSchedule(this, 'Nightly', {
      description: 'Cleans up resources of closed pull requests and deleted branches',
      scheduleExpression: NIGHTLY,
      flexibleTimeWindow: { mode: 'OFF' },
      target: { ...invoked, input: JSON.stringify({ tick: 'clean-up' }) },
    });
  }
}
