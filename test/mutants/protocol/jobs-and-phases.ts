import { dropCondition, type Edit, insertBefore, moveBefore, replace, setCondition, setValue, skip } from '../edits.ts';
import type { ProtocolMutant } from './mutant.ts';

/** What the sweep and late messages do for lines that are over, and lie in a phase that is not. */
const tailsOfTheFinished: Edit = skip('phase.repeat-tails');

export const jobsAndPhases: readonly ProtocolMutant[] = [
  {
    name: 'until ignored',
    edits: [replace('line.claim-condition', "$_('until', $target)", 'Number.MAX_SAFE_INTEGER')],
    breaks: 'I9',
    caught: {
      case: 'a line is delivered again while its create is under way, and the pull request is closed meanwhile',
      says: /^I9: run \w+ sent POST a while \w+ had the lease/,
    },
  },
  {
    name: 'result not on attempt',
    edits: [dropCondition('line.result-condition', 'attempt')],
    breaks: 'I9',
    caught: {
      case: 'a worker writes the result of its line after its claim has run out, while the next attempt is at work',
      says: /^I9: run \w+ sent POST a while \w+ had the lease/,
    },
  },
  {
    // A result is of its phase, too: with that net, an attempt that begins at 1 again is no other one’s.
    name: 'attempt restarts with the phase',
    edits: [
      replace('phase.reset-line', '{ set: $target }', '{ ...$$, attempt: 0 }'),
      dropCondition('line.result-condition', 'round'),
      dropCondition('line.result-condition', 'phase'),
    ],
    breaks: 'I9',
    caught: {
      case: 'a worker of the apply writes its result while the rollback of its line is at work',
      says: /^I9: run \w+ sent DELETE a while \w+ had the lease/,
    },
  },
  {
    name: 'control step unclaimed',
    edits: [skip('step.claim')],
    breaks: 'I9',
    caught: {
      case: 'two deliveries of one prepare: the first has ledger lines to make still when the pull request is closed',
      says: /^I9: run \w+ made LEDGER#b, and nobody has the lease/,
    },
  },
  {
    // Whoever finds open work left over repeats the tails of lines that are over: with that net, it costs minutes.
    name: 'tail not repeated',
    edits: [replace('line.repeat-tail', '$_()', 'undefined'), tailsOfTheFinished],
    breaks: 'I11',
    caught: { case: 'a worker dies between the result of its line and what follows from it', says: /^I11: run \w+ rests in applying/ },
  },
  {
    // The same net, and the message of whoever died: here another worker has acknowledged it.
    name: 'set removal that upserts',
    edits: [replace('line.unblock-dependent', '$_($_, $_, $_, $target)', "{ is: 'always' }"), tailsOfTheFinished],
    breaks: 'I11',
    caught: {
      case: 'a worker takes its line out of the set of a line that is over, and dies before it says so; its message was acknowledged by another',
      says: /^I11: run \w+ rests in applying/,
    },
  },
  {
    name: 'phase swap before the items',
    edits: [
      replace('phase.put-items', '$_($_, $target)', '{ ...$$, phase: $2.phase }'),
      moveBefore('phase.swap', 'phase.put-items'),
      moveBefore('phase.swap-lost', 'phase.put-items'),
      setCondition('phase.wake-if-empty', 'true'),
    ],
    breaks: 'I2',
    caught: {
      case: 'the step that begins the rollback dies right after the swap',
      says: /^I2: run \w+ failed and was rolled back, and \S+ \(a\) that it made is still there/,
    },
  },
  {
    name: 'round missing in the key',
    edits: [setValue('phase.work-key', '(round, phase) => `OPEN#0#${phase}#`')],
    breaks: 'I9',
    caught: { case: 'a worker of one round is at its tail when its line is at work in the next', says: /^I9: run \w+ sent POST w while \w+ had the lease/ },
  },
  {
    name: 'phase missing in message or state',
    edits: [
      replace('line.same-phase', '$_.phase === $_', 'true'),
      replace('phase.line-exists', '$_.phase === $_', 'true'),
      setValue('phase.work-key', '(round) => `OPEN#${round}#any#`'),
    ],
    breaks: 'I2',
    caught: {
      case: 'one line is made, another is refused, and what was made is taken back',
      says: /^I2: run \w+ failed and was rolled back, and \S+ \(a\) that it made is still there/,
    },
  },
  {
    // A message names no round, so it is given one first. The schedule wakes whatever stands still: that net goes, too.
    name: 'control message dropped by round',
    edits: [
      replace('step.message-schema', '$zod.strictObject($target)', '{ ...$$, round: $zod.number().optional() }'),
      replace('step.queue', '{ format: 1 }', '{ ...$$, round: $1.round }'),
      insertBefore('step.advance', 'if ($1.round !== undefined && $1.round !== {{step.run-item}}.round) return;'),
      replace('sweep.stalled', "$_('open')", '0'),
    ],
    breaks: 'I11',
    caught: {
      case: 'the step that raises the round dies before it queues the next one, and its own message says the round before',
      says: /^I11: run \w+ rests in preparing/,
    },
  },
  {
    // The schedule looks for ready lines without a live claim: with that net, a lost message costs minutes.
    name: 'duplicate acknowledged under a live claim',
    edits: [replace('line.retry-if-claimed', 'throw $_', 'return undefined;'), setValue('phase.requeue-ready', '[]')],
    breaks: 'I11',
    caught: { case: 'a message is delivered twice, whoever has the second goes, and whoever has the claim dies', says: /^I11: run \w+ rests in applying/ },
  },
  {
    name: 'state of a dependency not looked at',
    edits: [setValue('line.failed-dependency', 'undefined')],
    breaks: 'I8',
    caught: {
      case: 'the line that a waiting one needs is refused in a destroy, which stops nothing by itself',
      says: /^I8: the pull request is closed, and b can never be deleted/,
    },
  },
  {
    name: 'rollback reads stopping',
    edits: [insertBefore('undo.start', "if ($1.stopping) return { result: { changes: [], outputs: {}, status: 'skipped' } };")],
    breaks: 'I2',
    caught: {
      case: 'the last line of a chain is refused, and the rollback begins while the stop is still written down',
      says: /^I2: run \w+ failed and was rolled back, and \S+ \(a\) that it made is still there/,
    },
  },
  {
    name: 'rollback of one round only',
    edits: [replace('rollback.select-entries', '$_ || $entry.fence > $_', '($$) && $entry.fence >= ($1?.fence ?? 0)')],
    breaks: 'I2',
    caught: {
      case: 'a line of the second round is refused: what the first one made is taken back, too',
      says: /^I2: run \w+ failed and was rolled back, and \S+ \(a\) that it made is still there/,
    },
  },
  {
    name: 'dead letter of a control step settles',
    edits: [replace('dead-letter.next-phase', '$_ && $target', 'true')],
    breaks: 'I2',
    caught: { case: 'the step after the last line dies as often as its queue allows', says: /^I2: the run died and failed, and a,b is still there/ },
  },
  {
    name: 'event judged instead of the world',
    edits: [
      replace('pull-request.closed-run', '$_($_, $_, $target)', "{ ...$$, intent: 'destroy' }"),
      insertBefore('pull-request.read-live-state', "return { is: 'apply' };"),
    ],
    breaks: 'I8',
    caught: {
      case: 'a pull request is moved and closed, and the move is told after the close',
      says: /^I8: the pull request is closed, and its environment holds a=two/,
    },
  },
  {
    // A delayed message for the end of the lease, and the schedule, stay behind it: what breaks is the bound, not the end.
    name: 'try-then-register for waiters',
    edits: [setValue('lease.wait-condition', "{ is: 'present' }")],
    breaks: 'I11',
    caught: {
      case: 'the lease is given back between a run’s try and its note that it waits',
      says: /^I11: the lease is free, and run \w+ waits for it in preparing/,
    },
  },
  {
    name: 'parent lock held by the run',
    edits: [setValue('parent-lock.holder', '(run) => run')],
    breaks: 'I3',
    caught: {
      case: 'two lines of one run write parts of one object at once',
      says: /^I3: the run is over, and a second apply would write again what is gone from the list/,
    },
  },
];
