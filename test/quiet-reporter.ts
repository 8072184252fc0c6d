import { DefaultReporter, type TestModule } from 'vitest/node';

/** Prints failures and totals. Unlike Vitest's `minimal`, it still shows the progress in a terminal. */
export class QuietReporter extends DefaultReporter {
  protected override printTestModule(module: TestModule): void {
    if (module.state() === 'failed') super.printTestModule(module);
  }
}
