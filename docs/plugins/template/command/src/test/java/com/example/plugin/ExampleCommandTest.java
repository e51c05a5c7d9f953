package com.example.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.api.service.MemberView.Role;
import sh.crit.e2d.api.service.MemberView.Status;

class ExampleCommandTest {
  private static MemberView member(String url, Status status) {
    return new MemberView("n", "1", "", url, Role.VOTER, status, 0, 0, Optional.empty(), "", "");
  }

  @Test
  void leavesOutWhatClientsCannotUse() {
    List<MemberView> members =
        List.of(
            member("http://a:2379", Status.HEALTHY),
            member("http://b:2379", Status.UNREACHABLE),
            member("", Status.UNSTARTED));

    assertEquals(List.of("http://a:2379", "http://b:2379"), ExampleCommand.urls(members, false));
    assertEquals(List.of("http://a:2379"), ExampleCommand.urls(members, true));
  }
}
