import { EventBus } from 'aws-cdk-lib/aws-events';
import { Construct } from 'constructs';

/** Event bus on which runs publish events for external consumers. */
export class LockkeeperBus extends Construct {
  readonly bus: EventBus;

  constructor(scope: Construct, id: string) {
    super(scope, id);
    this.bus = new EventBus(this, 'Bus', { description: 'Lockkeeper run events' });
  }
}
