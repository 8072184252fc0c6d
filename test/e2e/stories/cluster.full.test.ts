import { describe } from 'vitest';
import { hasCluster } from '../../support/kubernetes/cluster.ts';
import { playStories } from './play.ts';
import { playReviews } from './review.ts';

describe.skipIf(!hasCluster()).concurrent('with a cluster', () => playStories('a cluster'));
describe.skipIf(!hasCluster())('with a cluster and PostgreSQL', () => playReviews('a cluster'));
