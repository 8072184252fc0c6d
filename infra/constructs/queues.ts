import { Duration } from 'aws-cdk-lib';
import { Queue, QueueEncryption } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { controlTimeoutOf, type Timing, visibilityOf } from './timing.ts';

/**
 * Receives before a message is dead-lettered. AWS recommends at least five, because throttling uses some up. Control messages get more: they
 * contend for their run's step claim, and each deferral counts.
 */
const receives = { control: 10, lines: 5 } as const;

/**
 * The control and lines queues and their dead-letter queues. They are standard queues because the protocol handles reordering and duplicates
 * (P1, P2). FIFO would cap a repository at 300 lines per second and block it behind one bad message.
 */
export class LockkeeperQueues extends Construct {
  readonly control: Queue;
  readonly lines: Queue;
  readonly controlDead: Queue;
  readonly linesDead: Queue;

  constructor(scope: Construct, id: string, timing: Timing) {
    super(scope, id);
    // The dead-letter function uses the control step timeout.
    const dead = (name: string): Queue => this.queue(name, controlTimeoutOf(timing));
    this.controlDead = dead('ControlDead');
    this.linesDead = dead('LinesDead');
    this.control = this.queue('Control', controlTimeoutOf(timing), {
      queue: this.controlDead,
      maxReceiveCount: receives.control,
    });
    this.lines = this.queue('Lines', timing.lineTimeoutSeconds, {
      queue: this.linesDead,
      maxReceiveCount: receives.lines,
    });
  }

  private queue(
    id: string,
    functionTimeoutSeconds: number,
    deadLetterQueue?: { queue: Queue; maxReceiveCount: number },
  ): Queue {
    return new Queue(this, id, {
      encryption: QueueEncryption.SQS_MANAGED,
      enforceSSL: true,
      retentionPeriod: Duration.days(14),
      visibilityTimeout: Duration.seconds(visibilityOf(functionTimeoutSeconds)),
      ...(deadLetterQueue === undefined ? {} : { deadLetterQueue }),
    });
  }
}
