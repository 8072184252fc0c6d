import { ArnFormat, Aws, Duration, Stack } from 'aws-cdk-lib';
import {
  Alarm,
  type AlarmProps,
  ComparisonOperator,
  type IMetric,
  Metric,
  TreatMissingData,
} from 'aws-cdk-lib/aws-cloudwatch';
import { SnsAction } from 'aws-cdk-lib/aws-cloudwatch-actions';
import { PolicyStatement, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import { FilterPattern, type ILogGroup, MetricFilter } from 'aws-cdk-lib/aws-logs';
import { Topic } from 'aws-cdk-lib/aws-sns';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import type { LockkeeperQueues } from './queues.ts';
import { controlTimeoutOf, type Timing, visibilityOf } from './timing.ts';

/** Hours an approval request may stay open before an alarm fires: half its default lifetime. */
const PENDING_APPROVAL_HOURS = 12;

/** Log messages that the metric filters match. A test checks that the functions log exactly this text. */
export const runEndedLine = 'run ended';
export const sweptLine = 'swept';
export const brokenGlassLine = 'the glass was broken';
export const clickFailedLine = 'slack interaction failed: whoever clicked is told to try again';

export interface AlarmsProps {
  readonly queues: LockkeeperQueues;
  readonly timing: Timing;
  /** The functions that requeue their own work. */
  readonly controller: IFunction;
  readonly worker: IFunction;
  /** Where the controller logs the end of each run. */
  readonly controllerLog: ILogGroup;
  /** Where the schedule function logs each sweep. */
  readonly scheduleLog: ILogGroup;
  /** Where failed Slack interactions are logged. */
  readonly interactionLog: ILogGroup;
}

/**
 * CloudWatch alarms, published to one SNS topic. Each is named after its section in docs/guides/runbook.md. Missing data counts as healthy, because
 * most metrics exist only during a failure. The exception is `stopped-schedule`.
 */
export class LockkeeperAlarms extends Construct {
  readonly topic: Topic;
  readonly #action: SnsAction;
  readonly #names: string[] = [];

  constructor(
    scope: Construct,
    id: string,
    { queues, timing, controller, worker, controllerLog, scheduleLog, interactionLog }: AlarmsProps,
  ) {
    super(scope, id);
    this.topic = new Topic(this, 'Topic', { displayName: 'Lockkeeper alarms', enforceSSL: true });
    this.#action = new SnsAction(this.topic);
    this.#alarm(
      'dead-control-steps',
      'A control step failed repeatedly and was dead-lettered',
      deadLetters(queues.controlDead),
      0,
    );
    this.#alarm('dead-lines', 'A line job failed repeatedly and was dead-lettered', deadLetters(queues.linesDead), 0);
    this.#alarm(
      'unread-control-steps',
      'The control dead-letter queue is not being processed',
      unread(queues.controlDead),
      0,
    );
    this.#alarm('unread-lines', 'The lines dead-letter queue is not being processed', unread(queues.linesDead), 0);
    this.#alarm(
      'broken-glass',
      'A run used break-glass approval while GitHub was unavailable',
      this.#brokenGlass(controllerLog),
      0,
    );
    this.#alarm('failed-runs', 'A run failed', this.#failedRuns(controllerLog), 0);
    this.#alarm('failed-clicks', 'A Slack interaction could not be recorded', this.#failedClicks(interactionLog), 0);
    const stuck = (timeoutSeconds: number) => ATTEMPTS * visibilityOf(timeoutSeconds);
    this.#alarm(
      'oldest-control-step',
      'A control step has been queued for too long',
      oldest(queues.control),
      stuck(controlTimeoutOf(timing)),
    );
    this.#alarm(
      'oldest-line',
      'A line job has been queued for too long',
      oldest(queues.lines),
      stuck(timing.lineTimeoutSeconds),
    );
    const approvalAge = this.#oldestRequest(scheduleLog);
    this.#alarm(
      'oldest-question',
      `An approval request has been open for ${PENDING_APPROVAL_HOURS} hours`,
      approvalAge,
      PENDING_APPROVAL_HOURS * 3600,
    );
    this.#alarm(
      'overdue-scans',
      'An environment has had no completed drift scan for three intervals',
      this.#overdueScans(scheduleLog),
      0,
    );
    this.#alarm(
      'stopped-schedule',
      'The scheduled sweep has not run for an hour',
      approvalAge.with({ statistic: 'SampleCount', period: Duration.hours(1) }),
      1,
      belowOrMissing,
    );
    this.#alarm(
      'runaway-control-steps',
      'The controller has been invoked unusually often for an hour',
      invocations(controller),
      RUNAWAY.control,
      forAnHour,
    );
    this.#alarm(
      'runaway-lines',
      'The line worker has been invoked unusually often for an hour',
      invocations(worker),
      RUNAWAY.lines,
      forAnHour,
    );
    this.topic.addToResourcePolicy(this.#tellsFromHere());
  }

  #alarm(
    name: string,
    description: string,
    metric: IMetric,
    threshold: number,
    when: AlarmCondition = aboveThreshold,
  ): void {
    this.#names.push(name);
    const alarm = new Alarm(this, name, {
      alarmName: alarmName(name),
      alarmDescription: `${description}. What to do: docs/guides/runbook.md, section ${name}.`,
      metric,
      threshold,
      evaluationPeriods: 1,
      ...when,
    });
    alarm.addAlarmAction(this.#action);
  }

  /** Lets these alarms publish to the topic. Enforcing TLS replaces the default topic policy, which would otherwise allow that. */
  #tellsFromHere(): PolicyStatement {
    const arnOf = (name: string): string =>
      Stack.of(this).formatArn({
        service: 'cloudwatch',
        resource: 'alarm',
        resourceName: alarmName(name),
        arnFormat: ArnFormat.COLON_RESOURCE_NAME,
      });
    return new PolicyStatement({
      sid: 'TheseAlarmsMayPublish',
      principals: [new ServicePrincipal('cloudwatch.amazonaws.com')],
      actions: ['sns:Publish'],
      resources: [this.topic.topicArn],
      conditions: {
        StringEquals: { 'aws:SourceAccount': Stack.of(this).account },
        ArnEquals: { 'aws:SourceArn': this.#names.map(arnOf) },
      },
    });
  }

  #failedRuns(log: ILogGroup): IMetric {
    const failed = FilterPattern.any(
      ...['failed', 'fenced-out'].map((status) => FilterPattern.stringValue('$.status', '=', status)),
    );
    return this.#counted(
      'FailedRuns',
      log,
      FilterPattern.all(FilterPattern.stringValue('$.message', '=', runEndedLine), failed),
      '1',
    ).with({
      statistic: 'Sum',
      period: Duration.minutes(5),
    });
  }

  #brokenGlass(log: ILogGroup): IMetric {
    return this.#counted('BrokenGlass', log, FilterPattern.stringValue('$.message', '=', brokenGlassLine), '1').with({
      statistic: 'Sum',
      period: Duration.minutes(5),
    });
  }

  #failedClicks(log: ILogGroup): IMetric {
    const failed = FilterPattern.stringValue('$.message', '=', clickFailedLine);
    return this.#counted('FailedClicks', log, failed, '1').with({ statistic: 'Sum', period: Duration.minutes(5) });
  }

  /** The sweep runs every 15 minutes, so a 30-minute period always has a data point. */
  #oldestRequest(log: ILogGroup): Metric {
    const pattern = FilterPattern.stringValue('$.message', '=', sweptLine);
    return this.#counted('OldestQuestionSeconds', log, pattern, '$.oldestQuestionSeconds').with({
      statistic: 'Maximum',
      period: Duration.minutes(30),
    });
  }

  /** The sweep logs this count only when drift scans are configured. */
  #overdueScans(log: ILogGroup): Metric {
    const pattern = FilterPattern.all(
      FilterPattern.stringValue('$.message', '=', sweptLine),
      FilterPattern.numberValue('$.scansOverdue', '>=', 0),
    );
    return this.#counted('OverdueScans', log, pattern, '$.scansOverdue').with({
      statistic: 'Maximum',
      period: Duration.minutes(30),
    });
  }

  /** Creates a log metric. The namespace keeps installations in one account separate. */
  #counted(
    metricName: string,
    logGroup: ILogGroup,
    filterPattern: ConstructorParameters<typeof MetricFilter>[2]['filterPattern'],
    metricValue: string,
  ): Metric {
    const metricNamespace = `Lockkeeper/${Aws.STACK_NAME}`;
    new MetricFilter(this, metricName, { logGroup, metricNamespace, metricName, filterPattern, metricValue });
    return new Metric({ namespace: metricNamespace, metricName });
  }
}

/** Failed deliveries a message may go through before its age triggers an alarm. */
const ATTEMPTS = 3;

type AlarmCondition = Pick<AlarmProps, 'comparisonOperator' | 'treatMissingData'> & {
  readonly evaluationPeriods?: number;
};

const aboveThreshold: AlarmCondition = {
  comparisonOperator: ComparisonOperator.GREATER_THAN_THRESHOLD,
  treatMissingData: TreatMissingData.NOT_BREACHING,
};
const belowOrMissing: AlarmCondition = {
  comparisonOperator: ComparisonOperator.LESS_THAN_THRESHOLD,
  treatMissingData: TreatMissingData.BREACHING,
};

/** Invocations in five minutes. One loop without a delay exceeds them; a large plan does too, but not for an hour. */
const RUNAWAY = { control: 600, lines: 1500 } as const;
const forAnHour: AlarmCondition = { ...aboveThreshold, evaluationPeriods: 12 };

const invocations = (of: IFunction): IMetric => of.metricInvocations({ period: Duration.minutes(5), statistic: 'Sum' });

const alarmName = (name: string): string => `${Aws.STACK_NAME}-${name}`;

/**
 * Counts messages received from a dead-letter queue. Queue depth would miss them, because the consumer drains the queue within seconds, and
 * SQS does not count redriven messages as sent.
 */
const deadLetters = (queue: IQueue): IMetric =>
  queue.metricNumberOfMessagesReceived({ period: Duration.minutes(5), statistic: 'Sum' });

/** Depth of a dead-letter queue, which grows if its event source mapping is disabled. This is a separate alarm because some AWS emulators lack metric math. */
const unread = (queue: IQueue): IMetric =>
  queue.metricApproximateNumberOfMessagesVisible({ period: Duration.minutes(5), statistic: 'Maximum' });

const oldest = (queue: IQueue): IMetric =>
  queue.metricApproximateAgeOfOldestMessage({ period: Duration.minutes(5), statistic: 'Maximum' });
