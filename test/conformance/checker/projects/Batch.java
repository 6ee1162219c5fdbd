import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs TLC on Main.tla in each given folder, and writes its output to tlc.out there. One JVM serves all, because starting it costs far more than a check. */
public class Batch {
  public static void main(String[] folders) throws Exception {
    for (String folder : folders) {
      ByteArrayOutputStream output = new ByteArrayOutputStream();
      PrintStream stream = new PrintStream(output, true);
      System.setOut(stream);
      System.setErr(stream);
      util.ToolIO.out = stream;
      util.ToolIO.err = stream;
      try {
        check(folder);
      } catch (Throwable thrown) {
        thrown.printStackTrace(stream);
      }
      Files.write(Path.of(folder, "tlc.out"), output.toByteArray());
      forget();
    }
    Runtime.getRuntime().halt(0);
  }

  static void check(String folder) {
    util.ToolIO.setUserDir(folder);
    tlc2.TLC tlc = new tlc2.TLC();
    List<String> options = new ArrayList<>(List.of("-tool", "-fp", "0", "-checkpoint", "0", "-lncheck", "final", "-metadir", folder + "/states"));
    if (tlc2.TLC.class.getResource("TraceExplorationSpec.class") != null) options.add("-noGenerateSpecTE");
    options.add(folder + "/Main");
    if (!tlc.handleParameters(options.toArray(new String[0]))) return;
    tlc.setResolver(new util.SimpleFilenameToStream(folder));
    tlc.process();
  }

  /** TLC keeps the slot of each variable and definition in a global table of names, and reports only the first cycle that it finds. */
  static void forget() throws Exception {
    Field table = util.UniqueString.internTbl.getClass().getDeclaredField("table");
    table.setAccessible(true);
    for (util.UniqueString name : (util.UniqueString[]) table.get(util.UniqueString.internTbl)) if (name != null) name.setLoc(-1);
    Field finder = tlc2.tool.liveness.LiveWorker.class.getDeclaredField("errFoundByThread");
    finder.setAccessible(true);
    finder.setInt(null, -1);
    tlc2.TLCGlobals.mainChecker = null;
  }
}
