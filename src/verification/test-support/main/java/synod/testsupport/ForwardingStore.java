package synod.testsupport;

import java.util.List;
import synod.store.backend.OrderedStore;

/** Passes every call to another store. Tests override the calls that they observe or break. */
public class ForwardingStore implements OrderedStore {
  private final OrderedStore target;

  public ForwardingStore(OrderedStore target) {
    this.target = target;
  }

  @Override
  public byte[] get(byte[] key) {
    return target.get(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return target.scan(from, to);
  }

  @Override
  public void stage(List<Change> changes) {
    target.stage(changes);
  }

  @Override
  public void commit(List<Change> changes) {
    target.commit(changes);
  }

  @Override
  public Snapshot snapshot() {
    return target.snapshot();
  }

  @Override
  public boolean isBacklogged() {
    return target.isBacklogged();
  }

  @Override
  public boolean wantsWrite() {
    return target.wantsWrite();
  }

  @Override
  public void write() {
    target.write();
  }

  @Override
  public void flush() {
    target.flush();
  }
}
