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
import { FilterPattern, type IFilterPattern, type ILogGroup, MetricFilter } from 'aws-cdk-lib/aws-logs';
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

  constructor(scope: Construct, id: string, props: AlarmsProps) {
    super(scope, id);
    const { queues, timing, controllerLog, scheduleLog } = props;
    this.topic = new Topic(this, 'Topic', { displayName: 'Lockkeeper alarms', enforceSSL: true });
    this.#action = new SnsAction(this.topic);
    const alarm = this.#alarm.bind(this);
    const { controlDead, linesDead } = queues;
    alarm('dead-control-steps', 'A control step failed repeatedly and was dead-lettered', deadLetters(controlDead));
    alarm('dead-lines', 'A line job failed repeatedly and was dead-lettered', deadLetters(linesDead));
    alarm('unread-control-steps', 'The control dead-letter queue is not being processed', unread(controlDead));
    alarm('unread-lines', 'The lines dead-letter queue is not being processed', unread(linesDead));

    const brokenGlass = this.#count('BrokenGlass', controllerLog, logged(brokenGlassLine));
    alarm('broken-glass', 'A run used break-glass approval while GitHub was unavailable', brokenGlass);
    alarm('failed-runs', 'A run failed', this.#count('FailedRuns', controllerLog, failedRun));
    const failedClicks = this.#count('FailedClicks', props.interactionLog, logged(clickFailedLine));
    alarm('failed-clicks', 'A Slack interaction could not be recorded', failedClicks);

    const stuckStep = ATTEMPTS * visibilityOf(controlTimeoutOf(timing));
    alarm('oldest-control-step', 'A control step has been queued for too long', oldest(queues.control), stuckStep);
    const stuckLine = ATTEMPTS * visibilityOf(timing.lineTimeoutSeconds);
    alarm('oldest-line', 'A line job has been queued for too long', oldest(queues.lines), stuckLine);

    const age = this.#sweepMaximum('OldestQuestionSeconds', scheduleLog, logged(sweptLine), '$.oldestQuestionSeconds');
    const hours = PENDING_APPROVAL_HOURS;
    alarm('oldest-question', `An approval request has been open for ${hours} hours`, age, hours * 3600);
    const overdue = this.#sweepMaximum('OverdueScans', scheduleLog, sweptWithScans, '$.scansOverdue');
    alarm('overdue-scans', 'An environment has had no completed drift scan for three intervals', overdue);
    const sweeps = age.with({ statistic: 'SampleCount', period: Duration.hours(1) });
    alarm('stopped-schedule', 'The scheduled sweep has not run for an hour', sweeps, 1, belowOrMissing);

    const runaway = (name: string, who: string, of: IFunction, threshold: number): void =>
      alarm(name, `${who} has been invoked unusually often for an hour`, invocations(of), threshold, forAnHour);
    runaway('runaway-control-steps', 'The controller', props.controller, RUNAWAY.control);
    runaway('runaway-lines', 'The line worker', props.worker, RUNAWAY.lines);
    this.topic.addToResourcePolicy(this.#mayPublish());
  }

  #alarm(name: string, description: string, metric: IMetric, threshold = 0, when = aboveThreshold): void {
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
  #mayPublish(): PolicyStatement {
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

  /** Counts the matching log lines. */
  #count(name: string, log: ILogGroup, pattern: IFilterPattern): Metric {
    return this.#logMetric(name, log, pattern, '1').with({ statistic: 'Sum', period: Duration.minutes(5) });
  }

  /** The sweep runs every 15 minutes, so a 30-minute period always has a data point. */
  #sweepMaximum(name: string, log: ILogGroup, pattern: IFilterPattern, field: string): Metric {
    return this.#logMetric(name, log, pattern, field).with({ statistic: 'Maximum', period: Duration.minutes(30) });
  }

  /** The namespace keeps installations in one account separate. */
  #logMetric(metricName: string, logGroup: ILogGroup, filterPattern: IFilterPattern, metricValue: string): Metric {
    const metricNamespace = `Lockkeeper/${Aws.STACK_NAME}`;
    new MetricFilter(this, metricName, { logGroup, metricNamespace, metricName, filterPattern, metricValue });
    return new Metric({ namespace: metricNamespace, metricName });
  }
}

const logged = (message: string) => FilterPattern.stringValue('$.message', '=', message);
const hasStatus = (status: string) => FilterPattern.stringValue('$.status', '=', status);
const failedRun = FilterPattern.all(
  logged(runEndedLine),
  FilterPattern.any(hasStatus('failed'), hasStatus('fenced-out')),
);
/** The sweep logs this count only when drift scans are configured. */
const sweptWithScans = FilterPattern.all(logged(sweptLine), FilterPattern.numberValue('$.scansOverdue', '>=', 0));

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
