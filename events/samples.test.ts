import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { commandRecord } from './command-record.ts';
import { controlMessage } from './control/control-message.ts';
import {
  checkRunPayload,
  checkSuitePayload,
  deploymentStatusPayload,
  issueCommentPayload,
  issuesPayload,
  pullRequestPayload,
  pushPayload,
} from './github.ts';
import { inboundEvent } from './inbound-event.ts';
import { lineMessage } from './line-message.ts';
import { retireCommand } from './retire-command.ts';
import { blockActions } from './slack.ts';
import { slackClick } from './slack-click.ts';

const samples = join(import.meta.dirname, 'samples');
const sample = (name: string): unknown => JSON.parse(readFileSync(join(samples, `${name}.json`), 'utf8'));

const strict = {
  'control-message': controlMessage,
  'control-message-ask': controlMessage,
  'control-message-expired': controlMessage,
  'control-message-look': controlMessage,
  'control-message-dashboard': controlMessage,
  'control-message-tick': controlMessage,
  'control-message-clean-up': controlMessage,
  'control-message-scan': controlMessage,
  'control-message-tool-ended': controlMessage,
  'line-message': lineMessage,
  'line-message-poll': lineMessage,
  'intake-pull-request': inboundEvent,
  'intake-pull-request-edited': inboundEvent,
  'intake-pull-request-labeled': inboundEvent,
  'intake-deployment-status': inboundEvent,
  'intake-push': inboundEvent,
  'intake-issues': inboundEvent,
  'intake-check-run': inboundEvent,
  'intake-check-run-pressed': inboundEvent,
  'intake-comment-answered': inboundEvent,
  'intake-comment-wished': inboundEvent,
  'intake-check-suite': inboundEvent,
  'intake-issue-comment': inboundEvent,
  'intake-comment-said': inboundEvent,
  'command-intake': commandRecord,
  'command-intake-prune': commandRecord,
  'command-intake-cancel': commandRecord,
  'intake-comment-prune': inboundEvent,
  'command-intake-said': commandRecord,
  'command-intake-freeze': commandRecord,
  'command-intake-drift': commandRecord,
  'command-intake-move': commandRecord,
  'command-intake-retire': retireCommand,
  'intake-comment-handover': inboundEvent,
  'slack-click': slackClick,
};
const foreign = {
  'github-pull-request': pullRequestPayload,
  'github-pull-request-edited': pullRequestPayload,
  'github-deployment-status': deploymentStatusPayload,
  'github-push': pushPayload,
  'github-check-run': checkRunPayload,
  'github-check-run-pressed': checkRunPayload,
  'github-check-suite': checkSuitePayload,
  'github-issue-comment': issueCommentPayload,
  'github-issues': issuesPayload,
  'slack-block-actions': blockActions,
};

describe('sample messages', () => {
  it.each(Object.entries(strict))('%s parses to itself', (name, schema) => {
    expect(schema.parse(sample(name))).toEqual(sample(name));
  });

  it.each(Object.entries(strict))('%s rejects an unknown key', (name, schema) => {
    expect(schema.safeParse({ ...(sample(name) as object), surprise: 1 }).success).toBe(false);
  });

  it.each(Object.entries(strict))('%s rejects a newer format', (name, schema) => {
    expect(schema.safeParse({ ...(sample(name) as object), format: 99 }).success).toBe(false);
  });

  it.each(Object.entries(foreign))('%s tolerates extra fields', (name, schema) => {
    expect(schema.safeParse({ ...(sample(name) as object), surprise: 1 }).success).toBe(true);
  });

  it('covers every file of the folder', () => {
    const files = readdirSync(samples).map((file) => file.replace(/\.json$/, ''));
    expect(files.sort()).toEqual([...Object.keys(strict), ...Object.keys(foreign), 'github-ping'].sort());
  });
});
