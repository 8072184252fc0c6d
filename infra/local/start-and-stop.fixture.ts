import { startEmulator } from './emulator.ts';
import { sendTo } from './sample-clients.fixture.ts';
import { bucket, functionNamed, jobsFor, table, templateOf } from './sample-template.fixture.ts';

/** Starts the emulator, processes one message and stops. */
const emulator = await startEmulator({
  template: templateOf(functionNamed('Worker'), jobsFor('Worker'), table, bucket, {
    Every: {
      Type: 'AWS::Scheduler::Schedule',
      Properties: { ScheduleExpression: 'rate(1 minute)', Target: { Arn: { 'Fn::GetAtt': ['Worker', 'Arn'] } } },
    },
  }),
  handlers: { worker: async () => async () => undefined },
});
await sendTo(emulator, 'Jobs', 'one');
await emulator.idle();
await emulator.stop();
