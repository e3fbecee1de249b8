package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

class TransientStorageFailureTest {
  @ParameterizedTest
  @CsvSource({
    "IOError, While open a file for appending: db/000008.log: Too many open files, true",
    "InvalidArgument, Direct I/O is not supported by the specified DB., true",
    "IOError, While fsync: db/000008.log: Input/output error, false"
  })
  void onlyWhatCouldNotBeOpenedIsTransient(Status.Code code, String message, boolean isTransient) {
    Status status = new Status(code, Status.SubCode.None, message);
    RuntimeException failure =
        TransientStorageFailure.or("x", new RocksDBException(message, status));
    assertThat(failure instanceof TransientStorageFailure).isEqualTo(isTransient);
  }
}
