import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;

/**
 * What `akka-consensus bench locks --json` does, with Curator: a thread for each client, and one session unless APART.
 * Arguments: SERVERS CLIENTS HOT SECONDS WARM-UP APART
 */
public class CuratorPairs {
    private static final long SECOND = 1_000_000_000L;
    private static final List<Double> MILLISECONDS = Collections.synchronizedList(new ArrayList<>());

    public static void main(String[] args) throws Exception {
        int clients = Integer.parseInt(args[1]);
        var sessions = new ArrayList<CuratorFramework>();
        while (sessions.size() < (Boolean.parseBoolean(args[5]) ? clients : 1)) {
            var curator = CuratorFrameworkFactory.newClient(args[0], 20_000, 3_000, new RetryForever(10));
            curator.start();
            curator.blockUntilConnected();
            sessions.add(curator);
        }

        long from = System.nanoTime() + Long.parseLong(args[4]) * SECOND;
        long until = from + Long.parseLong(args[3]) * SECOND;
        var threads = new ArrayList<Thread>();
        for (int client = 0; client < clients; client++) {
            var curator = sessions.get(client % sessions.size());
            var mutex = new InterProcessMutex(curator, "/" + from + "-" + (Boolean.parseBoolean(args[2]) ? 0 : client));
            threads.add(new Thread(() -> repeat(mutex, from, until)));
        }

        threads.forEach(Thread::start);
        for (var thread : threads)
            thread.join();
        if (MILLISECONDS.isEmpty()) {
            System.err.print("no pair began and ended in the measured time");
            System.exit(1);
        }

        double perSecond = (double) MILLISECONDS.size() * SECOND / (System.nanoTime() - from);
        Collections.sort(MILLISECONDS);
        System.out.printf(Locale.ROOT, "{\"pairsPerSecond\":%f,\"p50Ms\":%f,\"p99Ms\":%f,\"maxMs\":%f}%n", perSecond, at(0.5), at(0.99), at(1));
        System.exit(0); // closing takes a tenth of a second for each session, and they hold nothing
    }

    private static void repeat(InterProcessMutex mutex, long from, long until) {
        try {
            for (long begun = System.nanoTime(); begun < until; begun = System.nanoTime()) {
                mutex.acquire();
                mutex.release();
                if (begun >= from)
                    MILLISECONDS.add((System.nanoTime() - begun) / 1e6);
            }
        } catch (Exception failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private static double at(double quantile) {
        return MILLISECONDS.get((int) (quantile * (MILLISECONDS.size() - 1)));
    }
}
