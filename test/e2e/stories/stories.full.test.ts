import { describe } from 'vitest';
import { missingForRoots } from '../../support/installed-tools.ts';
import { playStories } from './play.ts';

describe.skipIf(missingForRoots().length > 0).concurrent('with Terraform', () => playStories('terraform'));
describe.concurrent('without a tool', () => playStories('nothing'));
