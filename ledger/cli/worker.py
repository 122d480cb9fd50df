"""The entry point of the additional worker processes that `thidua serve` starts."""

import gc

if __name__ == "__main__":
    gc.set_threshold(200_000)  # all that is loaded stays, so collecting garbage would find little
    from api.main import run_worker
    from ledger import demo

    run_worker(demo.has_only_demo_data)
