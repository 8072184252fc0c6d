import { stackJob } from '../stack/stack-job.ts';
import { pulumiDriver } from './driver.ts';
import { withCachedPackages } from './package-cache.ts';

export const pulumiJob = stackJob({
  open(job) {
    const driver = pulumiDriver(job);
    return { ...driver, prepare: (approved) => withCachedPackages(job, job.tree, () => driver.prepare(approved)) };
  },
});
