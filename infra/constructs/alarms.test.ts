import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { functionOf, ofType } from '../../test/support/template/reading.ts';
import { synthesizeTemplate } from '../template.ts';
import { brokenGlassLine, clickFailedLine, runEndedLine, sweptLine } from './alarms.ts';
import { awsTiming, visibilityOf } from './timing.ts';

const root = join(import.meta.dirname, '../..');
const template = synthesizeTemplate({ timing: awsTiming });

interface AlarmProperties {
  readonly AlarmName: { readonly 'Fn::Join': [string, [unknown, string]] };
  readonly AlarmDescription: string;
  readonly AlarmActions: readonly unknown[];
  readonly Threshold: number;
  readonly TreatMissingData: string;
  readonly MetricName?: string;
  readonly Metrics?: unknown;
}

/** Permissions in the topic policy. */
const topicPolicy = z.object({
  Topics: z.array(z.object({ Ref: z.string() })),
  PolicyDocument: z.object({
    Statement: z.array(
      z.looseObject({
        Effect: z.enum(['Allow', 'Deny']),
        Resource: z.unknown(),
        Condition: z.record(z.string(), z.record(z.string(), z.unknown())).optional(),
      }),
    ),
  }),
});

const alarms = new Map(
  ofType(template, 'AWS::CloudWatch::Alarm').map(([, { Properties }]) => {
    const alarm = Properties as unknown as AlarmProperties;
    return [alarm.AlarmName['Fn::Join'][1][1].replace(/^-/, ''), alarm] as const;
  }),
);
const filters = new Map(
  ofType(template, 'AWS::Logs::MetricFilter').map(([id, { Properties = {} }]) => [
    id.replace(/^Alarms|[0-9A-F]{8}$/g, ''),
    Properties,
  ]),
);

describe('the alarms', () => {
  it('are prefixed with the installation’s name and notify one topic', () => {
    const names = [
      'broken-glass',
      'dead-control-steps',
      'dead-lines',
      'failed-clicks',
      'failed-runs',
      'oldest-control-step',
      'oldest-line',
      'oldest-question',
      'overdue-scans',
      'runaway-control-steps',
      'runaway-lines',
      'stopped-schedule',
      'unread-control-steps',
      'unread-lines',
    ];
    expect([...alarms.keys()].sort()).toEqual(names);
    const [[topic] = []] = ofType(template, 'AWS::SNS::Topic');
    for (const { AlarmActions, AlarmName } of alarms.values()) {
      expect(AlarmActions).toEqual([{ Ref: topic }]);
      expect(AlarmName['Fn::Join'][1][0]).toEqual({ Ref: 'AWS::StackName' });
    }
  });

  it('are the only publishers that the topic policy allows', () => {
    const [[topic] = []] = ofType(template, 'AWS::SNS::Topic');
    const policies = ofType(template, 'AWS::SNS::TopicPolicy').map(([, { Properties }]) =>
      topicPolicy.parse(Properties),
    );
    const statements = policies
      .filter(({ Topics }) => Topics.some(({ Ref }) => Ref === topic))
      .flatMap((policy) => policy.PolicyDocument.Statement);
    const allowed = statements.filter(({ Effect }) => Effect === 'Allow');
    expect(allowed).toMatchObject([
      { Principal: { Service: 'cloudwatch.amazonaws.com' }, Action: 'sns:Publish', Resource: { Ref: topic } },
    ]);
    const [{ Condition } = { Condition: undefined }] = allowed;
    expect(Condition).toMatchObject({ StringEquals: { 'aws:SourceAccount': { Ref: 'AWS::AccountId' } } });
    const sources = JSON.stringify(Condition?.['ArnEquals']);
    expect(sources.match(/:cloudwatch:/g)).toHaveLength(alarms.size);
    for (const name of alarms.keys()) expect(sources).toContain(`":alarm:",{"Ref":"AWS::StackName"},"-${name}"`);
  });

  it('detect both quickly consumed and unconsumed dead letters', () => {
    for (const name of ['control-steps', 'lines']) {
      expect(alarms.get(`dead-${name}`)).toMatchObject({ MetricName: 'NumberOfMessagesReceived', Threshold: 0 });
      expect(alarms.get(`unread-${name}`)).toMatchObject({
        MetricName: 'ApproximateNumberOfMessagesVisible',
        Threshold: 0,
      });
    }
  });

  it('watch the functions for which recursive loop detection is off', () => {
    const recursive = ofType(template, 'AWS::Lambda::Function').filter(
      ([, { Properties }]) => Properties?.['RecursiveLoop'] === 'Allow',
    );
    const [controller, worker, deadLetter] = ['run-controller', 'line-worker', 'dead-letter'].map(
      (entry) => functionOf(template, entry).id,
    );
    expect(recursive.map(([id]) => id)).toEqual([controller, worker, deadLetter]);
    const forAnHour = { MetricName: 'Invocations', Statistic: 'Sum', Period: 300, EvaluationPeriods: 12 };
    expect(alarms.get('runaway-control-steps')).toMatchObject({
      ...forAnHour,
      Threshold: 600,
      Dimensions: [{ Value: { Ref: controller } }],
    });
    expect(alarms.get('runaway-lines')).toMatchObject({
      ...forAnHour,
      Threshold: 1500,
      Dimensions: [{ Value: { Ref: worker } }],
    });
  });

  it('avoid metric math, which some emulators lack', () => {
    for (const { Metrics } of alarms.values()) expect(Metrics).toBeUndefined();
  });

  it('treat missing data as healthy, except for the heartbeat', () => {
    const breaching = [...alarms].filter(([, { TreatMissingData }]) => TreatMissingData !== 'notBreaching');
    expect(breaching.map(([name, { TreatMissingData }]) => [name, TreatMissingData])).toEqual([
      ['stopped-schedule', 'breaching'],
    ]);
    expect(alarms.get('stopped-schedule')).toMatchObject({
      MetricName: 'OldestQuestionSeconds',
      Statistic: 'SampleCount',
      Period: 3600,
      ComparisonOperator: 'LessThanThreshold',
      Threshold: 1,
    });
  });

  it('allow two redeliveries before a message counts as stuck', () => {
    expect(alarms.get('oldest-line')?.Threshold).toBe(3 * visibilityOf(awsTiming.lineTimeoutSeconds));
    expect(alarms.get('oldest-control-step')?.Threshold).toBeGreaterThan(
      2 * visibilityOf(awsTiming.lineTimeoutSeconds),
    );
  });

  it('match messages that the functions log', () => {
    expect(filters.get('FailedRuns')?.['FilterPattern']).toBe(
      '{ ($.message = "run ended") && (($.status = "failed") || ($.status = "fenced-out")) }',
    );
    expect(filters.get('OldestQuestionSeconds')).toMatchObject({
      FilterPattern: '{ $.message = "swept" }',
      MetricTransformations: [{ MetricValue: '$.oldestQuestionSeconds' }],
    });
    expect(filters.get('OverdueScans')).toMatchObject({
      FilterPattern: '{ ($.message = "swept") && ($.scansOverdue >= 0) }',
      MetricTransformations: [{ MetricValue: '$.scansOverdue' }],
    });
    expect(filters.get('BrokenGlass')?.['FilterPattern']).toBe('{ $.message = "the glass was broken" }');
    expect(filters.get('FailedClicks')?.['FilterPattern']).toBe(`{ $.message = "${clickFailedLine}" }`);
    const files = globSync('{functions,shared}/**/!(*.test|*.fixture).ts', { cwd: root });
    const logCalls = files
      .flatMap((file) => readFileSync(join(root, file), 'utf8').match(/\.(?:info|error)\('[^;]*/g) ?? [])
      .join('\n');
    expect(logCalls).toMatch(new RegExp(`info\\('${runEndedLine}', \\{[^}]*status: `));
    expect(logCalls).toContain(`error('${clickFailedLine}', {`);
    expect(logCalls).toContain(`error('${brokenGlassLine}', {`);
    expect(logCalls).toMatch(new RegExp(`info\\('${sweptLine}', \\{[^}]*oldestQuestionSeconds\\b`));
  });

  it('each have a runbook section with meaning, diagnosis and fix', () => {
    const runbook = readFileSync(join(root, 'docs/guides/runbook.md'), 'utf8');
    const sections = new Map(
      runbook
        .split(/^## /m)
        .slice(1)
        .map((text) => [text.slice(0, text.indexOf('\n')), text] as const),
    );
    expect([...sections.keys()].filter((name) => /^[a-z-]+$/.test(name)).sort()).toEqual([...alarms.keys()].sort());
    for (const [name, { AlarmDescription }] of alarms) {
      expect(AlarmDescription).toContain(`docs/guides/runbook.md, section ${name}`);
      expect(sections.get(name)?.match(/^\*\*.+?\*\*/gm)?.length).toBeGreaterThanOrEqual(3);
      expect(sections.get(name)).toContain('```');
    }
  });
});
